#include "node/daemon/services/parts.hpp"

#include "actors/cluster/rules/disk_decision.hpp"

namespace shoal::daemon {

void Parts::add(std::vector<ActorSpec> actors) {
  std::ranges::move(actors, std::back_inserter(tree));
}

std::function<objects::View()> Parts::view() const {
  return [replica = state.get()] { return replica->view(); };
}

replica::Proposer Parts::propose() {
  auto* refused = &metrics.counter("shoal_growth_refused_total",
                                   "Writes of controllers, agents and Events that were refused "
                                   "because a disk is low on space");
  const auto check = [this, refused](const log::Transaction& transaction) {
    const std::string short_of = cluster::creates_objects(transaction) ? shortage() : "";
    if (short_of.empty()) return Status();
    refused->add();
    return Status(Code::too_many_requests, disk_pressure::refusal(short_of));
  };
  return replica::Proposer(proposer, check, &writes);
}

// Timers still fire while the system is being destroyed, when `system` is already null.
std::function<void(Duration, std::function<void()>)> Parts::later() const {
  return [&clock = clock, timers = &system->timers()](Duration delay, std::function<void()> job) {
    timers->schedule(clock.mono() + delay, std::move(job));
  };
}

// Checks this node's disk now. For other members, uses their last reports.
std::string Parts::shortage() const {
  const auto space = environment.disk_space();
  if (state->self().worker ||
      disk_pressure::state_of(space, options.disk_limits) == disk_pressure::DiskState::ok)
    return cluster->full_disks();
  return "This node " + disk_pressure::shortage(space);
}

}  // namespace shoal::daemon
