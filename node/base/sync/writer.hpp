#pragma once
// Writer lets a Sync write objects and Events. It does not wait for outcomes: a later view shows
// whether a write has succeeded. Writes pass admission, except for webhooks. On a worker, the
// writes are sent in the name of the node, and Events about objects other than the Node are only
// logged. Not thread safe.

#include "actors/controllers/framework/event_aggregator.hpp"
#include "node/base/writer/node_writer.hpp"

namespace shoal::node {

struct WriterSetup {
  std::string node;
  NodeWriter writer;
  const Clock* clock = nullptr;  // must outlive the Writer
};

class Writer {
 public:
  // Writes as the service account of the controller `name`.
  Writer(std::string name, WriterSetup setup);

  // All later writes and Events are refused once the shard has another epoch.
  void fence(log::precondition::AtShardEpoch epoch) { fence_ = std::move(epoch); }
  // Returns the first admission error.
  Status write(const objects::View& view, const objects::Plan& plan);
  Status write(const objects::View& view, objects::Unit unit) {
    objects::Plan plan;
    plan.units.push_back(std::move(unit));
    return write(view, plan);
  }
  void report(const objects::View& view, const controllers::About& about,
              const objects::Report& report);

 private:
  const std::string name_;
  const WriterSetup setup_;
  controllers::EventAggregator events_;
  std::optional<log::precondition::AtShardEpoch> fence_;
};

}  // namespace shoal::node
