// The part of PodActor that reports Events, with the messages of the kubelet.

#include <fmt/format.h>

#include <algorithm>

#include "node/agent/pod_actor.hpp"

namespace shoal::agent {

std::string PodActor::field_of(const core::Pod& pod, const std::string& container) {
  for (const auto& each : pod.spec.ephemeralContainers)
    if (each.name == container) return "spec.ephemeralContainers{" + container + "}";
  const auto& inits = pod.spec.initContainers;
  bool init = std::any_of(inits.begin(), inits.end(),
                          [&](const auto& each) { return each.name == container; });
  return (init ? "spec.initContainers{" : "spec.containers{") + container + "}";
}

void PodActor::record_event(bool warning, const char* reason, std::string message,
                            std::string field) {
  const Uid uid = setup().static_pods ? setup().static_pods->api_uid(name_->uid) : name_->uid;
  if (setup().record_event)
    setup().record_event(name_->namespace_, name_->name, uid,
                         {warning, reason, std::move(message), std::move(field)});
}

void PodActor::record_problem(const char* reason, const std::string& message,
                              const std::string& field, bool warning) {
  auto& [words, at] = recorded_[reason + field];
  if (words == message && context().now() - at < event_repeat_gap) return;
  words = message;
  at = context().now();
  record_event(warning, reason, message, field);
}

void PodActor::report_problems(const core::Pod& pod, const core::PodStatus& status) {
  if (!volumes_error_.empty() && !waits_for_drivers_) record_problem("FailedMount", volumes_error_);
  for (const auto& [container, why] : config_errors_)
    if (!why.empty()) record_problem("Failed", "Error: " + why, field_of(pod, container));
  for (const auto* list : {&status.initContainerStatuses, &status.containerStatuses})
    for (const auto& each : *list) {
      if (!each.state.waiting) continue;
      if (each.state.waiting->reason == "ImagePullBackOff") {
        const std::string field = field_of(pod, each.name);
        const std::string& image = find_container(pod, each.name)->image;
        record_problem("BackOff", "Back-off pulling image \"" + image + "\"", field, false);
        record_problem("Failed", "Error: ImagePullBackOff", field);
      }
      if (each.state.waiting->reason == "CrashLoopBackOff")
        record_problem("BackOff",
                       fmt::format("Back-off restarting failed container {} in pod {}_{}({})",
                                   each.name, name_->name, name_->namespace_, name_->uid),
                       field_of(pod, each.name));
    }
}

}  // namespace shoal::agent
