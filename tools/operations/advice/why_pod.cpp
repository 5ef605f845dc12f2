// Diagnoses a pod that has a node but is not ready.

#include "schema/kinds/core/node.hpp"
#include "storage/objects/pod_move.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

struct ContainerCase {
  const objects::View& view;
  const core::Pod& pod;
  const core::Container& spec;
  const core::ContainerStatus& status;

  std::string read_log() const {
    return fmt::format("Read its log: kubectl logs -n {} {} -c {}", pod.metadata.namespace_,
                       pod.metadata.name, spec.name);
  }
  std::string event(std::string_view reason, std::string_view prefix) const {
    return last_event(view, pod.metadata, reason, spec.name, prefix);
  }

  Diagnosis image_problem(const core::ContainerStateWaiting& waiting) const {
    std::string error = event("Failed", "Failed to pull");
    if (error.empty() || waiting.reason != "ImagePullBackOff") error = waiting.message;
    if (mentions(error, "no live node has the blob"))
      return {
          "ImageNotFound",
          "image " + spec.image + " was pushed, but no live node has its layers",
          {"Unless the bucket has it, push the same archive again, or start a node that has it."},
          {error}};
    if (mentions(error, "not found") || waiting.reason == "ErrImageNeverPull")
      return {"ImageNotFound",
              "image " + spec.image + " was not found",
              {"Correct the name and tag of the image, or push it."},
              {error}};
    return {"ImagePullFailed",
            "image " + spec.image + " cannot be pulled",
            {"Check the name of the image, spec.imagePullSecrets, and that the node reaches the "
             "registry."},
            {error}};
  }

  // `kind` is the first word of the probe's Events.
  std::optional<Diagnosis> failed_probe(std::string kind) const {
    const std::string failure = event("Unhealthy", kind);
    if (failure.empty()) return std::nullopt;
    kind[0] = char(std::tolower(kind[0]));
    return Diagnosis{
        "ProbeFails",
        fmt::format("the {} probe of container {} fails", kind, spec.name),
        {"Check the command, port or path of " + kind + "Probe, and its timing.", read_log()},
        {failure}};
  }

  Diagnosis exit_problem(const core::ContainerStateTerminated& end) const {
    if (end.reason == "OOMKilled")
      return {"OutOfMemory",
              "container " + spec.name + " ran out of memory",
              {"Raise resources.limits.memory, or make the program use less."}};
    // A container that is stopped because of a probe ends by a signal, or shuts down in order.
    if (end.exitCode == 0 || end.exitCode > 128)
      for (const char* kind : {"Liveness", "Startup"})
        if (auto probe = failed_probe(kind)) return *probe;
    return {"ContainerExits",
            fmt::format("container {} exits with code {}", spec.name, end.exitCode),
            {end.exitCode == 0 ? "Keep the program in the foreground, or run it as a Job."
                               : read_log()},
            {end.message}};
  }

  std::optional<Diagnosis> waiting_problem(const core::ContainerStateWaiting& waiting) const {
    if (mentions(waiting.reason, "Image")) return image_problem(waiting);
    if (waiting.reason == "CrashLoopBackOff" && status.lastState.terminated)
      return exit_problem(*status.lastState.terminated);
    const std::string error = waiting.message.empty() && waiting.reason == "ContainerCreating"
                                  ? last_event(view, pod.metadata, "FailedMount")
                                  : waiting.message;
    if (error.empty()) return std::nullopt;
    if (mentions(error, "\" not found") || mentions(error, "couldn't find key"))
      return Diagnosis{"DependencyNotReady",
                       "a dependency is missing: " + error,
                       {"Create it. The pod then starts by itself."}};
    return Diagnosis{"CannotStart",
                     "container " + spec.name + " cannot start: " + error,
                     {"Check its command, volumes and security context."}};
  }

  std::optional<Diagnosis> problem(bool runs_to_completion) const {
    if (status.state.waiting) return waiting_problem(*status.state.waiting);
    if (const auto& end = status.state.terminated) {
      if (end->exitCode == 0 && (runs_to_completion || pod.spec.restartPolicy != "Always"))
        return std::nullopt;
      return exit_problem(*end);
    }
    if (status.ready) return std::nullopt;
    if (runs_to_completion)
      return Diagnosis{"DependencyNotReady",
                       "init container " + spec.name + " has not finished",
                       {"Find out what it waits for. " + read_log()}};
    const bool starts = spec.startupProbe && status.started != true;
    if (auto probe = failed_probe(starts ? "Startup" : "Readiness")) return probe;
    if (!starts && !spec.readinessProbe) return std::nullopt;
    return Diagnosis{"ProbeFails",
                     fmt::format("the {} probe of container {} has not succeeded",
                                 starts ? "startup" : "readiness", spec.name),
                     {"Wait for its initial delay. " + read_log()}};
  }
};

std::optional<Diagnosis> container_problem(const objects::View& view, const core::Pod& pod) {
  for (const bool init : {true, false}) {
    const auto& statuses = init ? pod.status.initContainerStatuses : pod.status.containerStatuses;
    for (const auto& spec : init ? pod.spec.initContainers : pod.spec.containers) {
      const auto status = std::ranges::find(statuses, spec.name, &core::ContainerStatus::name);
      const bool sidecar = init && spec.restartPolicy == "Always";
      // Sidecars are stopped when the other containers have ended.
      if (status == statuses.end() || (sidecar && controllers::is_finished(pod))) continue;
      if (auto problem = ContainerCase{view, pod, spec, *status}.problem(init && !sidecar))
        return problem;
    }
  }
  return std::nullopt;
}

// The containers show no problem. Perhaps their node does not report.
Diagnosis node_problem(const objects::View& view, const core::Pod& pod) {
  const auto& name = pod.spec.nodeName;
  const auto node = view.get<core::Node>("", name);
  const bool has_nodes = node || !view.list<core::Node>("").empty();
  const auto is_ready = [](const auto& one) { return one.type == "Ready" && one.status == "True"; };
  if (has_nodes && !(node && std::ranges::any_of(node->status.conditions, is_ready)))
    return {"NodeNotReady",
            "node " + name + (node ? " is not ready" : " does not exist"),
            {"Start the node, or delete the pod."}};
  return {.cause = "Starting",
          .summary = "it is starting on node " + name,
          .details = {last_event(view, pod.metadata, "Pulling")},
          .needs_nodes = !has_nodes};
}

Diagnosis why_not_gone(const core::Pod& pod) {
  const auto* ready = controllers::condition_of(pod, "Ready");
  if (!ready || !ready->reason.starts_with("Node") || pod.metadata.deletionGracePeriodSeconds == 0)
    return why_terminating(pod.metadata);
  const std::string& node = pod.spec.nodeName;
  return {"NodeNotReady",
          "it cannot be stopped, because node " + node + " is not ready",
          {"Start the node.", "If you are sure that the machine is off: kubectl taint node " +
                                  node + " node.kubernetes.io/out-of-service:NoExecute"}};
}

Diagnosis why_pod_failed(const objects::View& view, const core::Pod& pod) {
  const auto problem = container_problem(view, pod);
  if (problem && pod.status.reason.empty()) return *problem;
  return {"Failed",
          "it has failed" + (pod.status.reason.empty() ? "" : ": " + pod.status.reason),
          {"Remove the cause, and create the pod again unless a controller does."},
          {pod.status.message}};
}

std::optional<Diagnosis> why_gates_block(const core::Pod& pod) {
  if (pod.status.phase != "Running") return std::nullopt;
  for (const auto& gate : pod.spec.readinessGates) {
    const auto* condition = controllers::condition_of(pod, gate.conditionType);
    if (condition && condition->status == "True") continue;
    return Diagnosis{"DependencyNotReady",
                     "it waits for the readiness gate " + gate.conditionType,
                     {"Check the controller that should set this condition."},
                     {condition ? condition->message : ""}};
  }
  return std::nullopt;
}

}  // namespace

Diagnosis why(const objects::View& view, const core::Pod& pod) {
  if (controllers::is_terminating(pod.metadata)) return why_not_gone(pod);
  if (pod.status.phase == "Succeeded") return healthy("it has completed");
  if (pod.status.phase == "Failed") return why_pod_failed(view, pod);
  if (pod.spec.nodeName.empty()) return why_unscheduled(view, pod);
  if (controllers::is_ready(pod))
    return healthy("it is ready on node " + pod.spec.nodeName +
                   (objects::move_of(pod) == objects::Move::none
                        ? ""
                        : ", until its replacement is available"));
  if (pod.status.phase == "Pending")
    if (auto blocked = why_claims_block(view, pod)) return *blocked;
  if (auto problem = container_problem(view, pod)) {
    if (!mentions(problem->summary, " does not exist")) return *problem;
    // Only its volume shows whether a missing folder is lost or is being restored.
    problem->needs_nodes = view.list<core::Node>("").empty();
    return why_claims_block(view, pod).value_or(*problem);
  }
  if (auto blocked = why_gates_block(pod)) return *blocked;
  return node_problem(view, pod);
}

}  // namespace shoal::advice
