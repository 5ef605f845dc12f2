#pragma once
// TimelineActor reads the write journal of its node for other nodes, and builds timelines for the
// clients of its node. Both take milliseconds, which is too long for the thread of the links.

#include <set>

#include "actors/timeline/timeline.hpp"
#include "node/api/inspection/timeline.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/view.hpp"

namespace shoal::cluster {
class Cluster;
}
namespace shoal::replica {
class WriteJournal;
}

namespace shoal::api {

// The pointers must outlive the actor.
struct TimelineSetup {
  NodeName node;
  cluster::Cluster* cluster = nullptr;
  const replica::WriteJournal* writes = nullptr;
  std::function<objects::View()> view;
};

class TimelineActor final : public Actor<TimelineActor, TimelineMail> {
 public:
  TimelineActor(Context& context, TimelineSetup setup) : Actor(context), setup_(std::move(setup)) {}
  void on(const journal::Read& m);
  void on(const BuildTimeline& m);

 private:
  Status begin(const BuildTimeline& m);
  Result<std::string> finish(const Call& call, const timeline::Subject& subject,
                             std::map<NodeName, journal::Page> pages) const;

  const TimelineSetup setup_;
  std::multiset<std::string> waiting_;  // the tenants whose requests wait for other nodes
};

}  // namespace shoal::api
