#include "actors/api/writes/admission/pod_resources.hpp"

#include "schema/kinds/core/validation.hpp"

namespace shoal::api {
namespace {

// Whether the resource can be requested and limited for a pod as a whole.
bool is_pod_level(std::string_view resource) {
  return resource == "cpu" || resource == "memory" || resource.starts_with("hugepages-");
}

}  // namespace

Amounts total_of_pod(const core::PodSpec& spec, Requirement amounts) {
  Amounts total = container_total(spec, amounts);
  if (!spec.resources) return total;
  for (const auto& [name, amount] : (*spec.resources).*amounts)
    if (is_pod_level(name)) total[name] = amount;
  return total;
}

}  // namespace shoal::api
