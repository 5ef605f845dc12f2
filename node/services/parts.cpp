#include "node/services/parts.hpp"

#include "actors/apiserver/server/catch_up.hpp"
#include "actors/cluster/rules/disk_decision.hpp"

namespace shoal::node {
namespace {

constexpr Duration propose_timeout = std::chrono::seconds(30);

}  // namespace

void Parts::add(std::vector<ActorSpec> actors) {
  std::ranges::move(actors, std::back_inserter(tree));
}

std::function<objects::View()> Parts::view() const {
  return [replica = state.get()] { return replica->view(); };
}

std::function<void(Reply<Done>)> Parts::catch_up() const {
  return [this, ask = api::catch_up(raft, state->gate(), clock)](Reply<Done> reply) {
    state->gate().expire(clock.mono());
    ask(std::move(reply));
  };
}

std::function<void(log::Transaction, Reply<store::Outcome>)> Parts::propose() {
  auto* refused = &metrics.counter("shoal_growth_refused_total",
                                   "Writes of controllers, agents and Events that were refused "
                                   "because a disk is low on space");
  return [this, refused](log::Transaction transaction, Reply<store::Outcome> reply) {
    if (auto short_of = cluster::creates_objects(transaction) ? shortage() : "";
        !short_of.empty()) {
      refused->add();
      return reply.answer(Status(Code::too_many_requests, disk_pressure::refusal(short_of)));
    }
    replica::Propose propose{std::move(transaction), propose_timeout, reply};
    if (proposer.send(std::move(propose)) != Delivery::accepted)
      reply.answer(Status(Code::too_many_requests, "this node has too many writes under way"));
  };
}

// Checks this node's disk now. For other members, uses their last reports.
std::string Parts::shortage() const {
  const auto space = environment.disk_space();
  if (state->self().edge ||
      disk_pressure::state_of(space, options.disk_limits) == disk_pressure::DiskState::ok)
    return cluster->full_disks();
  return "This node " + disk_pressure::shortage(space);
}

}  // namespace shoal::node
