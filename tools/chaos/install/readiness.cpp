// The rules of readiness for each kind of object.

#include "tools/chaos/install/readiness.hpp"

#include <fmt/format.h>

#include "schema/base/json/lookup.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

// Returns the status of a container whose image cannot be pulled, or null.
const json::Value* container_without_image(const json::Value& pod) {
  for (const char* list : {"initContainerStatuses", "containerStatuses"})
    for (const auto& container : json::list_at(pod, {"status", list})) {
      const std::string reason = json::text_at(container, {"state", "waiting", "reason"});
      if (reason.starts_with("ErrImage") || reason == "ImagePullBackOff") return &container;
    }
  return nullptr;
}

Unreadiness pod_unreadiness(const json::Value& pod) {
  const std::string phase = json::text_at(pod, {"status", "phase"});
  if (has_condition(pod, "Ready") || phase == "Succeeded") return {};
  // The owner of a failed pod decides whether that matters.
  const bool owned = !json::list_at(pod, {"metadata", "ownerReferences"}).empty();
  if (phase == "Failed" && owned) return {};

  if (const json::Value* container = container_without_image(pod))
    return {
        .sentence = fmt::format("cannot pull the image {}. A local cluster reaches no registry, so "
                                "pass the file of `docker save` with --image",
                                json::text_at(*container, "image")),
        .troubled = true,
        .lacks_image = true};

  const std::string trouble = pod_trouble(pod);
  if (trouble.empty() || trouble.starts_with("PodInitializing")) return {"is not ready"};
  return {.sentence = "is not ready: " + trouble, .troubled = true};
}

Unreadiness job_unreadiness(const json::Value& job) {
  if (has_condition(job, "Failed")) return {.sentence = "has failed", .troubled = true};
  if (has_condition(job, "Complete") || json::is_true_at(job, {"spec", "suspend"})) return {};
  return {"is not complete"};
}

Unreadiness condition_unreadiness(const json::Value& object) {
  for (const auto& condition : json::list_at(object, {"status", "conditions"})) {
    const std::string type = json::text_at(condition, "type");
    if (type != "Ready" && type != "Available") continue;
    if (json::text_at(condition, "status") == "True") continue;

    const std::string reason = json::text_at(condition, "reason");
    return {fmt::format("is not {}: {}", type, json::text_at(condition, "message", reason))};
  }
  return {};
}

// The sentence of the result lacks its subject.
Unreadiness unreadiness_by_kind(const std::string& kind, const json::Value& object) {
  if (kind == "Pod") return pod_unreadiness(object);
  if (kind == "Job") return job_unreadiness(object);
  if (kind == "Deployment" || kind == "StatefulSet" || kind == "DaemonSet")
    return {is_rolled_out(object) ? "" : "does not have all its pods ready"};
  return condition_unreadiness(object);
}

}  // namespace

bool is_rolled_out(const json::Value& workload) {
  const json::Value& spec = json::at(workload, "spec");
  const json::Value& status = json::at(workload, "status");
  const int64_t generation = json::integer_at(workload, {"metadata", "generation"});
  if (json::integer_at(status, "observedGeneration") < generation) return false;

  const auto count = [&](const char* of_daemon_set, const char* of_others) {
    return json::integer_at(status, of_daemon_set, json::integer_at(status, of_others));
  };
  const int64_t existing = count("currentNumberScheduled", "replicas");
  const int64_t updated = count("updatedNumberScheduled", "updatedReplicas");
  const int64_t ready = count("numberReady", "readyReplicas");

  const int64_t wanted =
      json::integer_at(spec, "replicas", json::integer_at(status, "desiredNumberScheduled"));
  const int64_t partition =
      json::integer_at(spec, {"updateStrategy", "rollingUpdate", "partition"});
  return existing == wanted && ready == wanted && updated >= wanted - partition;
}

Unreadiness unreadiness_of(const std::string& kind, const json::Value& object) {
  Unreadiness state = unreadiness_by_kind(kind, object);
  if (state.sentence.empty()) return state;

  const std::string namespace_ = json::text_at(object, {"metadata", "namespace"});
  std::string name = json::text_at(object, {"metadata", "name"});
  if (!namespace_.empty()) name = namespace_ + "/" + name;
  state.sentence = fmt::format("the {} {} {}", kind, name, state.sentence);
  return state;
}

}  // namespace shoal::chaos
