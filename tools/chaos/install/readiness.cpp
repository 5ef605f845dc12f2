#include "tools/chaos/install/readiness.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

Unreadiness pod_unreadiness(const json::Value& pod) {
  const std::string phase = json::text_at(pod, {"status", "phase"});
  // The owner of a failed pod decides whether that matters.
  const bool owned = !json::list_at(pod, {"metadata", "ownerReferences"}).empty();
  if (has_condition(pod, "Ready") || phase == "Succeeded" || (phase == "Failed" && owned))
    return {};
  for (const char* list : {"initContainerStatuses", "containerStatuses"})
    for (const auto& container : json::list_at(pod, {"status", list})) {
      const std::string reason = json::text_at(container, {"state", "waiting", "reason"});
      if (reason.starts_with("ErrImage") || reason == "ImagePullBackOff")
        return {fmt::format("cannot pull the image {}. A local cluster reaches no registry, so "
                            "pass the file of `docker save` with --image",
                            json::text_at(container, "image")),
                true, true};
    }
  const std::string trouble = pod_trouble(pod);
  if (trouble.empty() || trouble.starts_with("PodInitializing")) return {"is not ready"};
  return {"is not ready: " + trouble, true};
}

Unreadiness condition_unreadiness(const json::Value& object) {
  for (const auto& condition : json::list_at(object, {"status", "conditions"})) {
    const std::string type = json::text_at(condition, "type");
    if ((type == "Ready" || type == "Available") && json::text_at(condition, "status") != "True")
      return {fmt::format("is not {}: {}", type,
                          json::text_at(condition, "message", json::text_at(condition, "reason")))};
  }
  return {};
}

}  // namespace

bool is_rolled_out(const json::Value& workload) {
  const json::Value &spec = json::at(workload, "spec"), &status = json::at(workload, "status");
  const auto count = [&](const char* of_daemon_set, const char* of_others) {
    return json::integer_at(status, of_daemon_set, json::integer_at(status, of_others));
  };
  const int64_t wanted =
      json::integer_at(spec, "replicas", json::integer_at(status, "desiredNumberScheduled"));
  const int64_t kept = json::integer_at(spec, {"updateStrategy", "rollingUpdate", "partition"});
  return json::integer_at(status, "observedGeneration") >=
             json::integer_at(workload, {"metadata", "generation"}) &&
         count("currentNumberScheduled", "replicas") == wanted &&
         count("updatedNumberScheduled", "updatedReplicas") >= wanted - kept &&
         count("numberReady", "readyReplicas") == wanted;
}

Unreadiness unreadiness_of(const std::string& kind, const json::Value& object) {
  Unreadiness state;
  if (kind == "Pod") {
    state = pod_unreadiness(object);
  } else if (kind == "Deployment" || kind == "StatefulSet" || kind == "DaemonSet") {
    if (!is_rolled_out(object)) state = {"does not have all its pods ready"};
  } else if (kind == "Job") {
    if (has_condition(object, "Failed"))
      state = {"has failed", true};
    else if (!has_condition(object, "Complete") && !json::is_true_at(object, {"spec", "suspend"}))
      state = {"is not complete"};
  } else {
    state = condition_unreadiness(object);
  }
  if (state.sentence.empty()) return state;
  const std::string home = json::text_at(object, {"metadata", "namespace"});
  state.sentence = fmt::format("the {} {}{}{} {}", kind, home, home.empty() ? "" : "/",
                               json::text_at(object, {"metadata", "name"}), state.sentence);
  return state;
}

}  // namespace shoal::chaos
