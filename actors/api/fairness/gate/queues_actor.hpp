#pragma once
// QueuesActor starts the requests that wait in a FlowGate when seats become free. The gate owns the
// requests, so they go on waiting if this actor is restarted.

#include <memory>

#include "actors/api/fairness/gate/fairness.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::fairness {

class FlowGate;

class QueuesActor final : public Actor<QueuesActor, QueuesMail> {
 public:
  QueuesActor(Context& context, std::shared_ptr<FlowGate> gate)
      : Actor(context), gate_(std::move(gate)) {}
  Status start() override;
  void on(const Dispatch&);

 private:
  std::shared_ptr<FlowGate> gate_;
  bool timer_set_ = false;
};

}  // namespace shoal::fairness
