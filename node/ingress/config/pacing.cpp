#include "node/ingress/config/pacing.hpp"

#include <algorithm>

namespace shoal::haproxy {
namespace {

size_t quota_of(const std::string& payer) {
  if (payer == cluster_payer) return SIZE_MAX;
  return payer == unknown_payer ? ReloadPacer::quota_of_unknown : ReloadPacer::quota;
}

}  // namespace

void ReloadPacer::set_draining(std::set<uint64_t> processes) {
  draining_ = std::move(processes);
  std::erase_if(charges_, [&](const auto& each) { return !draining_.contains(each.first); });
}

ReloadPacer::Total ReloadPacer::total_of(const std::string* payer, MonoTime now) const {
  Total total;
  for (const auto& [process, charge] : charges_) {
    if (payer && charge.payer != *payer) continue;
    ++total.all;
    total.young += now < charge.time + drain_min;
    total.newest = std::max(total.newest, charge.time);
  }
  return total;
}

std::optional<std::string> ReloadPacer::payer(const std::set<std::string>& names,
                                              MonoTime now) const {
  const Total everybody = total_of(nullptr, now);
  const size_t left = young_max - std::min(young_max, everybody.young);
  std::optional<std::string> found;
  size_t most = 0;
  for (const auto& name : names) {
    const Total own = total_of(&name, now);
    if (own.all >= quota_of(name) && now < everybody.newest + slow_every) continue;
    // A share grows only while it is smaller than what is left.
    if (own.young >= std::min(share_max_, left) && now < everybody.newest + wait_max) continue;
    // A namespace that changes all the time must use up its own quota, and not those of others.
    const size_t weight = name == cluster_payer || name == unknown_payer ? 0 : own.all + 1;
    if (!found || weight > most) found = name, most = weight;
  }
  return found;
}

void ReloadPacer::charge(const std::string& payer, std::set<uint64_t> processes, MonoTime now) {
  for (const uint64_t each : processes)
    if (!draining_.contains(each)) charges_.emplace(each, Charge{payer, now});
  set_draining(std::move(processes));
}

}  // namespace shoal::haproxy
