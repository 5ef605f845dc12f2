#include "actors/api/fairness/gate/queues_actor.hpp"

#include "actors/api/fairness/gate/flow_gate.hpp"

namespace shoal::fairness {
namespace {

constexpr Duration expire_every = std::chrono::milliseconds(500);

}  // namespace

Status QueuesActor::start() {
  send_later(Duration::zero(), Dispatch{});
  return {};
}

void QueuesActor::on(const Dispatch&) {
  if (!gate_->dispatch() || timer_set_) return;
  timer_set_ = true;
  const auto again = [this] {
    timer_set_ = false;
    on(Dispatch{});
  };
  context().later(expire_every, again, "expire");
}

}  // namespace shoal::fairness
