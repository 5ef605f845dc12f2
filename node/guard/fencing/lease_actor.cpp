#include "node/guard/fencing/lease_actor.hpp"

#include "node/guard/page.hpp"
#include "schema/actor/poll_delay.hpp"
#include "schema/kinds/core/lease_bound.hpp"

namespace shoal::guard {
namespace {

constexpr Duration renew_leases_every = std::chrono::milliseconds(500);

}  // namespace

Status LeaseActor::start() {
  on(RenewLeases{});
  return {};
}

std::vector<Uid> LeaseActor::renewable_pods() const {
  std::vector<Uid> uids;
  const objects::View view = setup_.replica->view();
  for (const auto& pod : view.by_index<core::Pod>("node", setup_.node))
    if (pod && core::is_lease_renewable(*pod)) uids.push_back(pod->metadata.uid);
  return uids;
}

void LeaseActor::on(const RenewLeases&) {
  send_later(poll_delay(context().now(), renew_leases_every), RenewLeases{});
  if (renewable_pods().empty()) return;
  // Unlike the actor's clock, this one also advances while the machine is suspended.
  const int64_t deadline_ns =
      boot_now_ns() + std::chrono::nanoseconds(core::pod_lease_duration).count();
  setup_.catch_up(
      reply_here<Done>(core::pod_lease_duration, [this, deadline_ns](const Result<Done>& current) {
        if (!current.ok()) return;
        for (const auto& uid : renewable_pods()) setup_.leases->grant(uid, deadline_ns);
      }));
}

}  // namespace shoal::guard
