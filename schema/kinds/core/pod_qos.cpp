#include "schema/kinds/core/pod_qos.hpp"

#include "schema/kinds/core/container.hpp"

namespace shoal {
namespace {

bool has_any(const api::StringMap<api::Quantity>& amounts) {
  const auto *cpu = amounts.get("cpu"), *memory = amounts.get("memory");
  return (cpu && cpu->sign() > 0) || (memory && memory->sign() > 0);
}

// A pod is Guaranteed if every container, or the pod as a whole, has limits for cpu and memory and
// its requests are equal to them.
bool is_guaranteed(const core::ResourceRequirements& resources) {
  const auto& limits = resources.limits;
  const auto& requests = resources.requests;
  for (const char* name : {"cpu", "memory"}) {
    const auto* limit = limits.get(name);
    if (!limit || limit->is_zero()) return false;
    const auto* request = requests.get(name);
    if (request && !(*request == *limit)) return false;
  }
  return true;
}

// Resources for the pod as a whole take precedence over those of its containers.
std::string qos_of_pod(const core::ResourceRequirements& resources) {
  if (!has_any(resources.limits) && !has_any(resources.requests)) return "BestEffort";
  return is_guaranteed(resources) ? "Guaranteed" : "Burstable";
}

}  // namespace

std::string qos_class(const core::PodSpec& spec) {
  if (spec.resources && !(spec.resources->limits.empty() && spec.resources->requests.empty()))
    return qos_of_pod(*spec.resources);
  bool any = false, guaranteed = true;
  for (const auto* containers : {&spec.initContainers, &spec.containers}) {
    for (const auto& container : *containers) {
      any |= has_any(container.resources.limits) || has_any(container.resources.requests);
      guaranteed &= is_guaranteed(container.resources);
    }
  }
  if (!any) return "BestEffort";
  return guaranteed ? "Guaranteed" : "Burstable";
}

}  // namespace shoal
