#include "actors/api/writes/admission/pod_resources.hpp"

#include "schema/kinds/core/pod.hpp"

namespace shoal::api {
namespace {

using Amounts = StringMap<Quantity>;

void add_to(Amounts& amounts, const Amounts& others) {
  for (const auto& [name, amount] : others) amounts[name] += amount;
}

void raise_to(Amounts& amounts, const Amounts& others) {
  for (const auto& [name, amount] : others)
    if (amounts[name] < amount) amounts[name] = amount;
}

// Whether the resource can be requested and limited for a pod as a whole.
bool is_pod_level(std::string_view resource) {
  return resource == "cpu" || resource == "memory" || resource.starts_with("hugepages-");
}

Amounts total_of_containers(const core::PodSpec& spec, Requirement amounts) {
  Amounts running, sidecars, peak;
  for (const core::Container& container : spec.containers)
    add_to(running, container.resources.*amounts);
  for (const core::Container& init : spec.initContainers) {
    Amounts now = sidecars;
    add_to(now, init.resources.*amounts);
    if (init.restartPolicy == "Always") sidecars = now;
    raise_to(peak, now);
  }
  add_to(running, sidecars);
  raise_to(running, peak);
  return running;
}

}  // namespace

Amounts total_of_pod(const core::PodSpec& spec, Requirement amounts) {
  Amounts total = total_of_containers(spec, amounts);
  if (!spec.resources) return total;
  for (const auto& [name, amount] : (*spec.resources).*amounts)
    if (is_pod_level(name)) total[name] = amount;
  return total;
}

}  // namespace shoal::api
