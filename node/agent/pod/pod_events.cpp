#include "node/agent/pod/pod_events.hpp"

#include <algorithm>

#include "node/agent/parts/static_pods.hpp"

namespace shoal::agent {

std::string field_of(const core::Pod& pod, const std::string& container) {
  for (const auto& each : pod.spec.ephemeralContainers)
    if (each.name == container) return "spec.ephemeralContainers{" + container + "}";
  const auto& inits = pod.spec.initContainers;
  bool init = std::any_of(inits.begin(), inits.end(),
                          [&](const auto& each) { return each.name == container; });
  return (init ? "spec.initContainers{" : "spec.containers{") + container + "}";
}

void PodEvents::record(bool warning, const char* reason, std::string message,
                       std::string field) const {
  const Uid uid = setup_.static_pods ? setup_.static_pods->api_uid(pod_.uid) : pod_.uid;
  if (setup_.record_event)
    setup_.record_event(pod_.namespace_, pod_.name, uid,
                        {warning, reason, std::move(message), std::move(field)});
}

void PodEvents::record_problem(const char* reason, const std::string& message,
                               const std::string& field, bool warning) {
  auto& [words, at] = recorded_[reason + field];
  if (words == message && context_.now() - at < event_repeat_gap) return;
  words = message;
  at = context_.now();
  record(warning, reason, message, field);
}

}  // namespace shoal::agent
