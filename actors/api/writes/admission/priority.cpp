// The plugin Priority. Pods get the priority of their PriorityClass, or that of the default class.

#include <fmt/format.h>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/scheduling/scheduling.hpp"

namespace shoal::api {
namespace {

using scheduling::PriorityClass;

// If there are several default classes, the one with the lowest value is used.
objects::Typed<PriorityClass> default_class(const objects::View& view) {
  objects::Typed<PriorityClass> found;
  for (auto& one : view.list<PriorityClass>(""))
    if (one->globalDefault && (!found || one->value < found->value)) found = std::move(one);
  return found;
}

Status set_from_class(const AdmissionRequest& request, core::PodSpec& spec) {
  int32_t priority = 0;
  std::optional<std::string> preemption = "PreemptLowerPriority";
  const auto found = spec.priorityClassName.empty()
                         ? default_class(request.view)
                         : request.view.get<PriorityClass>("", spec.priorityClassName);
  if (found) {
    spec.priorityClassName = found->metadata.name;
    priority = found->value;
    preemption = found->preemptionPolicy;
  } else if (!spec.priorityClassName.empty()) {
    return refuse(request, "no PriorityClass with name " + spec.priorityClassName + " was found");
  }
  if (spec.priority.value_or(priority) != priority)
    return refuse(
        request, fmt::format("the integer value of priority ({}) must not be provided in pod spec; "
                             "priority admission controller computed {} from the given "
                             "PriorityClass name",
                             *spec.priority, priority));
  spec.priority = priority;
  if (!preemption) return {};
  if (spec.preemptionPolicy.value_or(*preemption) != *preemption)
    return refuse(
        request,
        fmt::format("the string value of PreemptionPolicy ({}) must not be provided in pod "
                    "spec; priority admission controller computed {} from the given "
                    "PriorityClass name",
                    *spec.preemptionPolicy, *preemption));
  spec.preemptionPolicy = preemption;
  return {};
}

}  // namespace

Status set_priority(AdmissionRequest& request) {
  if (request.creates<core::Pod>())
    return set_from_class(request, request.object->as<core::Pod>().spec);
  if (!request.updates<core::Pod>()) return {};
  // Clients that do not know these fields keep them.
  auto& spec = request.object->as<core::Pod>().spec;
  const auto& old = request.old->as<core::Pod>().spec;
  if (!spec.priority) spec.priority = old.priority;
  if (!spec.preemptionPolicy) spec.preemptionPolicy = old.preemptionPolicy;
  return {};
}

Status check_default_priority(AdmissionRequest& request) {
  if (!request.creates<PriorityClass>() && !request.updates<PriorityClass>()) return {};
  const auto& next = request.object->as<PriorityClass>();
  if (!next.globalDefault) return {};
  const auto other = default_class(request.view);
  if (!other || (request.old && other->metadata.name == next.metadata.name)) return {};
  return refuse(request, "PriorityClass " + other->metadata.name +
                             " is already marked as default. Only one default can exist");
}

}  // namespace shoal::api
