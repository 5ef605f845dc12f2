#include "node/agent/lifecycle/qos.hpp"

#include <algorithm>

#include "node/agent/lifecycle/resize.hpp"
#include "schema/kinds/core/lease_bound.hpp"

namespace shoal::agent {
namespace {

using api::Quantity;
using AmountsOf = api::StringMap<Quantity> core::ResourceRequirements::*;

Quantity pod_amount(const core::PodSpec& spec, AmountsOf amounts, const std::string& resource) {
  if (spec.resources && ((*spec.resources).*amounts).contains(resource))
    return amount_in((*spec.resources).*amounts, resource);
  Quantity running, peak;
  for (const auto& init : spec.initContainers) {
    const Quantity own = amount_in(init.resources.*amounts, resource);
    peak = std::max(peak, running + own);
    if (init.restartPolicy == "Always") running += own;
  }
  for (const auto& each : spec.containers) running += amount_in(each.resources.*amounts, resource);
  return std::max(peak, running);
}

// If one container has no limit, the pod has none.
Quantity enforced_limit(const core::PodSpec& spec, const std::string& resource) {
  auto limited = [&](const auto& each) {
    return amount_in(each.resources.limits, resource).sign() > 0;
  };
  const bool all = std::ranges::all_of(spec.initContainers, limited) &&
                   std::ranges::all_of(spec.containers, limited);
  const bool own = spec.resources && spec.resources->limits.contains(resource);
  return all || own ? pod_limit(spec, resource) : Quantity();
}

runtime::Resources limits_of_pod(const core::PodSpec& spec) {
  return cgroup_limits(pod_request(spec, "cpu"), enforced_limit(spec, "cpu"),
                       enforced_limit(spec, "memory"));
}

}  // namespace

std::string cgroup_parent_of(const core::Pod& pod, const std::string& all_pods) {
  if (all_pods.empty()) return {};
  if (core::is_lease_bound(pod)) return all_pods + lease_bound_cgroup;
  if (pod.status.qosClass == "Guaranteed") return all_pods;
  return all_pods + (pod.status.qosClass == "Burstable" ? burstable_cgroup : best_effort_cgroup);
}

runtime::Resources cgroup_limits(const Quantity& cpu_request, const Quantity& cpu_limit,
                                 const Quantity& memory_limit) {
  constexpr int64_t shares_per_core = 1024, shares_min = 2, shares_max = 1 << 18;
  constexpr int64_t quota_us_min = 1000, millicores_max = 1'000'000'000;
  auto millicores = [=](const Quantity& cpu) {
    return std::min(cpu.milli_value(), +millicores_max);
  };
  runtime::Resources out{.memory_limit_bytes = memory_limit.value()};
  out.cpu_shares =
      std::clamp(millicores(cpu_request) * shares_per_core / 1000, shares_min, shares_max);
  if (cpu_limit.sign() > 0)
    out.cpu_quota_us = std::max(millicores(cpu_limit) * out.cpu_period_us / 1000, quota_us_min);
  return out;
}

Quantity amount_in(const api::StringMap<Quantity>& amounts, const std::string& resource) {
  const Quantity* found = amounts.get(resource);
  return found ? *found : Quantity();
}

Quantity pod_request(const core::PodSpec& spec, const std::string& resource) {
  return pod_amount(spec, &core::ResourceRequirements::requests, resource) +
         amount_in(spec.overhead, resource);
}

Quantity pod_limit(const core::PodSpec& spec, const std::string& resource) {
  const Quantity limit = pod_amount(spec, &core::ResourceRequirements::limits, resource);
  return limit.is_zero() ? limit : limit + amount_in(spec.overhead, resource);
}

std::optional<runtime::Resources> sandbox_limits(const PodInput& input) {
  if (!input.pod || !input.runtime_status || !input.runtime_status->ready) return std::nullopt;
  const bool admitted = input.allocation.generation == 0 || input.allocation.covers(*input.pod);
  const auto before = before_resize(*input.pod);
  if (!admitted && !input.runtime_status->containers.empty()) return std::nullopt;
  runtime::Resources limits = limits_of_pod(input.pod->spec);
  if (!before) return limits;
  const runtime::Resources old = limits_of_pod(before->spec);
  if (!admitted) return old;
  auto wider = [](int64_t a, int64_t b) { return a == 0 || b == 0 ? 0 : std::max(a, b); };
  limits.cpu_quota_us = wider(limits.cpu_quota_us, old.cpu_quota_us);
  limits.memory_limit_bytes = wider(limits.memory_limit_bytes, old.memory_limit_bytes);
  return limits;
}

// The kernel adds the score to the thousandths of memory that a process uses. A Burstable container
// therefore reaches the score of a BestEffort one when it uses what it has requested.
int32_t oom_score_of(const core::Pod& pod, const core::Container& container,
                     int64_t node_memory_bytes) {
  constexpr int32_t guaranteed = -997, best_effort = 1000;
  if (pod.status.qosClass == "Guaranteed" || pod.spec.priorityClassName == "system-node-critical")
    return guaranteed;
  if (pod.status.qosClass == "BestEffort") return best_effort;
  auto request = [](const core::Container& each) {
    return amount_in(each.resources.requests, "memory").value();
  };
  int64_t bytes = request(container);
  // A sidecar must not be killed before the containers that it serves.
  if (container.restartPolicy == "Always" && !pod.spec.containers.empty())
    bytes = std::max(bytes, request(*std::ranges::min_element(pod.spec.containers, {}, request)));
  const auto share =
      std::min(bytes, node_memory_bytes) * 1000 / std::max<int64_t>(node_memory_bytes, 1);
  return std::clamp(best_effort - int32_t(share), best_effort + guaranteed, best_effort - 1);
}

}  // namespace shoal::agent
