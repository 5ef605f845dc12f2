#pragma once
// RegistrarActor creates the Node object, updates its labels, capacity and conditions, and renews
// its Lease. It reports Ready only after the agent has killed all containers that should not run
// here under the current epoch. Its writes have that epoch as a precondition, so a node that was
// declared dead cannot report Ready too early.

#include "node/agent/parts/node_parts.hpp"
#include "schema/actor/actor.hpp"
#include "storage/objects/plan.hpp"

namespace shoal::agent {

class RegistrarActor final : public Actor<RegistrarActor, RegistrarMail> {
 public:
  RegistrarActor(Context& context, std::shared_ptr<const NodeParts> parts);
  Status start() override;
  void on(const AgentReady& m);
  void on(const NodeChanged&) { reconcile(); }
  void on(const CheckNode&) { reconcile(); }
  void on(const CapabilitiesRead& m);
  void on(const NodeWritten& m);
  void on(const RenewLease&);
  void on(const WriteEnded& m);

 private:
  void reconcile();
  void update_node();
  void requeue_in(Duration delay);
  // `then` names the Events to record if the write changes the Node.
  void write(const objects::Operation& operation, const objects::View& view, NodeWritten then = {});
  void finish_unchanged();
  const AgentSetup& setup() const { return *parts_->setup; }

  std::shared_ptr<const NodeParts> parts_;
  std::optional<NodeEpoch> ready_;  // the epoch with which the node has become ready
  runtime::Capabilities runtime_ = setup().runtime.capabilities;  // the last known ones
  bool writing_ = false;                                          // or waiting for the runtime
  bool again_ = false;       // something has changed during the write
  bool registered_ = false;  // it has seen the present address of the node in the Node
  std::optional<TimerId> timer_;
};

}  // namespace shoal::agent
