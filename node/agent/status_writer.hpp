#pragma once
// StatusWriter is the part of AgentActor that writes the status of pods, and deletes those that
// have been stopped. It limits the number of concurrent writes, and each has the node's epoch as a
// precondition. Each pod has at most one report in the queue, so the queue is bounded by the number
// of pods.

#include <deque>

#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/node_parts.hpp"

namespace shoal::agent {

class StatusWriter {
 public:
  // `epoch` is empty while the agent may not write. All arguments must outlive this object.
  StatusWriter(Context& context, const NodeParts& node, const std::optional<NodeEpoch>& epoch)
      : context_(context), node_(node), epoch_(epoch), gauge_(node.setup->metrics) {}

  void add(const PodStatusReport& report);
  void add_permit(WritePermits::Permit permit);
  void on(const StatusWritten& m);

 private:
  void write_next();
  bool has_spare_permit();
  void write(const PodStatusReport& report);
  Result<std::optional<node::NodeWrite>> plan(const PodStatusReport& report, journal::Cause& cause);
  const AgentSetup& setup() const { return *node_.setup; }

  Context& context_;
  const NodeParts& node_;
  const std::optional<NodeEpoch>& epoch_;
  std::deque<PodStatusReport> waiting_;
  size_t inflight_ = 0;
  std::vector<WritePermits::Permit> permits_;  // one for each write in flight
  bool awaits_permit_ = false;
  ReportGauge gauge_;
};

}  // namespace shoal::agent
