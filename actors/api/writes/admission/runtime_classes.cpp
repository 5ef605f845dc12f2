// The plugin RuntimeClass. A pod gets the overhead, the node selector and the tolerations of its
// RuntimeClass.

#include <algorithm>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/node/runtime_class.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view other_overhead =
    "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";

Status set_overhead(const AdmissionRequest& request, const runtime_class::RuntimeClass& found,
                    core::PodSpec& spec) {
  if (!found.overhead) return {};
  const auto& overhead = found.overhead->podFixed;
  if (!spec.overhead.empty() && spec.overhead != overhead) return refuse(request, other_overhead);
  spec.overhead = overhead;
  return {};
}

// Whether `wider` tolerates everything that `one` does.
bool includes(const core::Toleration& wider, const core::Toleration& one) {
  if (wider == one) return true;
  const bool any_key = wider.key.empty() && wider.operator_ == "Exists";
  if (wider.key != one.key && !any_key) return false;
  if (wider.effect != one.effect && !wider.effect.empty()) return false;
  if (wider.effect == "NoExecute" && wider.tolerationSeconds &&
      (!one.tolerationSeconds || *one.tolerationSeconds > *wider.tolerationSeconds))
    return false;
  if (wider.operator_ == "Exists") return true;
  return (wider.operator_.empty() || wider.operator_ == "Equal") && one.operator_ == "Equal" &&
         wider.value == one.value;
}

// Returns the tolerations of both lists without those that another one includes.
std::vector<core::Toleration> merge_tolerations(std::vector<core::Toleration> first,
                                                const std::vector<core::Toleration>& second) {
  first.insert(first.end(), second.begin(), second.end());
  std::vector<core::Toleration> merged;
  for (size_t i = 0; i < first.size(); ++i) {
    const auto& one = first[i];
    const auto has_one = [&](const core::Toleration& other) { return includes(other, one); };
    const auto is_wider = [&](const core::Toleration& other) {
      return !(other == one) && includes(other, one);
    };
    const auto later = first.begin() + static_cast<std::ptrdiff_t>(i) + 1;
    if (std::ranges::none_of(merged, has_one) && std::none_of(later, first.end(), is_wider))
      merged.push_back(one);
  }
  return merged;
}

Status set_scheduling(const AdmissionRequest& request, const runtime_class::RuntimeClass& found,
                      core::PodSpec& spec) {
  if (!found.scheduling) return {};
  for (const auto& [key, value] : found.scheduling->nodeSelector) {
    const auto* own = spec.nodeSelector.get(key);
    if (own && *own != value)
      return refuse(request, "conflict: runtimeClass.scheduling.nodeSelector[" + key +
                                 "] = " + value + "; pod.spec.nodeSelector[" + key + "] = " + *own);
    spec.nodeSelector[key] = value;
  }
  spec.tolerations = merge_tolerations(spec.tolerations, found.scheduling->tolerations);
  return {};
}

}  // namespace

Status apply_runtime_class(AdmissionRequest& request) {
  if (!request.creates<core::Pod>()) return {};
  auto& spec = request.object->as<core::Pod>().spec;
  if (!spec.runtimeClassName) return {};
  const auto found = request.view.get<runtime_class::RuntimeClass>("", *spec.runtimeClassName);
  if (!found)
    return refuse(request,
                  "pod rejected: RuntimeClass \"" + *spec.runtimeClassName + "\" not found");
  SHOAL_TRY(set_overhead(request, *found, spec));
  return set_scheduling(request, *found, spec);
}

Status check_overhead(AdmissionRequest& request) {
  if (!request.creates<core::Pod>()) return {};
  const auto& spec = request.object->as<core::Pod>().spec;
  objects::Typed<runtime_class::RuntimeClass> found;
  if (spec.runtimeClassName)
    found = request.view.get<runtime_class::RuntimeClass>("", *spec.runtimeClassName);
  if (found && found->overhead) {
    if (found->overhead->podFixed != spec.overhead) return refuse(request, other_overhead);
  } else if (!spec.overhead.empty()) {
    return refuse(request,
                  "pod rejected: Pod Overhead set without corresponding RuntimeClass defined "
                  "Overhead");
  }
  return {};
}

}  // namespace shoal::api
