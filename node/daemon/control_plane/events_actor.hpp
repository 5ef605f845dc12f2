#pragma once
// EventsActor writes the reports of the scheduler or of this node's pods as core/v1 Events, once
// per second. This never delays other work. Events that were not written yet are lost when the
// actor dies, which is acceptable for Events.

#include <memory>

#include "actors/controllers/framework/event_aggregator.hpp"
#include "node/base/writer/node_writer.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/objects/report.capnp.hpp"

namespace shoal::daemon {

struct EventsSetup {
  std::string component;    // the component that reports, such as kubelet
  bool of_machine = false;  // whether the host is named as the source of the Events
  std::string user;         // the user that writes the Events
  std::string host;
  const objects::LocalReplica* replica = nullptr;
  node::NodeWriter writer;
};

class EventsActor final : public Actor<EventsActor, objects::EventsMail> {
 public:
  EventsActor(Context& context, std::shared_ptr<const EventsSetup> setup);
  void on(const objects::PodReports& m);

 private:
  void write_some();
  void propose_some(const objects::View& view);
  std::shared_ptr<const EventsSetup> setup_;
  controllers::EventAggregator book_;
  bool due_ = false;  // a write is scheduled
};

using EventsRef = Ref<EventsActor::Mail>;

}  // namespace shoal::daemon
