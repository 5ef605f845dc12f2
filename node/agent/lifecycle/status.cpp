#include "node/agent/lifecycle/status.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/resize.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::agent {
namespace {

api::Time time_of(WallTime t) {
  return api::Time::from_unix_ns(to_unix_ns(t));
}

std::string id_of(const PodInput& input, const runtime::ContainerStatus& run) {
  if (!run.id.empty()) return run.id;
  return container_id(input.runtime_name, input.pod->metadata.uid, run.name, run.attempt);
}

core::ContainerStateTerminated terminated(const PodInput& input,
                                          const runtime::ContainerStatus& run) {
  const runtime::Exit& exit = run.exit;
  core::ContainerStateTerminated t;
  t.exitCode = exit.code;
  t.signal = exit.signal;
  t.reason = reason_of(exit);
  t.message = exit.message;
  t.startedAt = time_of(exit.started);
  t.finishedAt = time_of(exit.finished);
  t.containerID = id_of(input, run);
  return t;
}

core::ContainerStateTerminated lost(const core::ContainerStatus& stored) {
  core::ContainerStateTerminated t;
  t.exitCode = 137;
  t.reason = "ContainerStatusUnknown";
  t.message = "The container could not be located when the pod was terminated";
  t.containerID = stored.containerID;
  return t;
}

core::ContainerStateWaiting back_off_text(const PodInput& input, const ContainerFacts& c,
                                          Duration delay) {
  const auto& meta = input.pod->metadata;
  auto seconds = std::chrono::duration_cast<std::chrono::seconds>(delay).count();
  std::string span = seconds < 60     ? fmt::format("{}s", seconds)
                     : seconds % 3600 ? fmt::format("{}m{}s", seconds / 60, seconds % 60)
                                      : fmt::format("{}h", seconds / 3600);
  return {"CrashLoopBackOff",
          fmt::format("back-off {} restarting failed container={} pod={}_{}({})", span,
                      c.spec->name, meta.name, meta.namespace_, meta.uid)};
}

core::ContainerStateWaiting waiting(const PodInput& input, const ContainerFacts& c,
                                    bool pod_initialized) {
  if (c.image_failed()) return image_problem(c.tracked->image, input.mono);
  for (const auto& [name, why] : input.config_errors)
    if (name == c.spec->name) return {"CreateContainerConfigError", why};
  if (c.tracked->start_failed && !c.tracked->starting)
    return {c.tracked->start_reason, c.tracked->start_error};
  if (!input.runtime_status && !input.tracked->sandbox_error.empty())
    return {"ContainerCreating", input.tracked->sandbox_error};
  bool before_init = !pod_initialized && !input.pod->spec.initContainers.empty();
  return {before_init ? "PodInitializing" : "ContainerCreating", input.volumes_error};
}

// Sets the status of a container that the runtime does not know. The reported status is kept, but
// the container is not shown as running.
void set_from_stored(const PodInput& input, const ContainerFacts& c, const std::string& phase,
                     bool pod_initialized, core::ContainerStatus& status) {
  bool over = c.ephemeral || is_terminal(phase) || !input.pod->metadata.deletionTimestamp.is_zero();
  const auto* stored = c.stored;
  bool ran = stored && (!stored->containerID.empty() || stored->restartCount > 0);
  if (over && ran) {
    status = *stored;
    if (status.state.running) status.state = {.terminated = lost(*stored)};
    status.ready = false;
    status.started = false;
    return;
  }
  if (ran) {
    status.restartCount = stored->restartCount;
    status.containerID = stored->containerID;  // shows that the next start is a restart
    status.lastState = stored->state.running ? core::ContainerState{.terminated = lost(*stored)}
                       : stored->state.terminated ? stored->state
                                                  : stored->lastState;
  }
  status.state.waiting = waiting(input, c, pod_initialized);
}

void set_from_run(const PodInput& input, const ContainerFacts& c, bool pod_initialized,
                  core::ContainerStatus& status) {
  const auto& run = *c.current;
  status.restartCount = static_cast<int32_t>(run.attempt);
  status.containerID = id_of(input, run);
  if (!run.image.empty()) status.image = run.image;
  status.imageID = run.image_digest.empty() ? status.image : run.image_digest;
  if (c.previous)
    status.lastState.terminated = terminated(input, *c.previous);
  else if (c.stored && c.stored->restartCount == status.restartCount)
    status.lastState = c.stored->lastState;
  if (c.runs()) {
    if (run.state == runtime::ContainerState::running)
      status.state.running = core::ContainerStateRunning{time_of(run.started)};
    else
      status.state.waiting = waiting(input, c, pod_initialized);
    return;
  }
  auto end = terminated(input, run);
  if (end.message.empty()) end.message = c.tracked->post_start_error;
  auto o = restart_plan(input, c);
  bool again = o.phase == ContainerPhase::backing_off || o.phase == ContainerPhase::due;
  bool ending = !input.pod->metadata.deletionTimestamp.is_zero() || input.tracked->eviction ||
                past_deadline(input);
  if (!again || ending) {
    status.state.terminated = std::move(end);
    return;
  }
  bool config =
      c.image_failed() || std::any_of(input.config_errors.begin(), input.config_errors.end(),
                                      [&](const auto& each) { return each.first == c.spec->name; });
  if (o.phase == ContainerPhase::due && !c.tracked->post_start_error.empty()) {
    status.lastState.terminated = std::move(end);
    status.state.waiting =
        core::ContainerStateWaiting{"PostStartHookError", c.tracked->post_start_error};
    return;
  }
  if (o.phase == ContainerPhase::due && !config && !c.tracked->start_failed) {
    status.state.terminated = std::move(end);  // until the container has been restarted
    return;
  }
  status.lastState.terminated = std::move(end);
  status.state.waiting = config || c.tracked->start_failed ? waiting(input, c, pod_initialized)
                                                           : back_off_text(input, c, o.delay);
}

std::string join(const std::vector<std::string>& names) {
  std::string text = "[";
  for (const auto& name : names) text += (text.size() > 1 ? " " : "") + name;
  return text + "]";
}

struct Verdict {
  bool holds = true;
  std::string reason;
  std::string message;
};

class Conditions {
 public:
  Conditions(const PodInput& input, core::PodStatus& status) : input_(input), status_(status) {}

  void set(const std::string& type, const Verdict& verdict) {
    auto& all = status_.conditions;
    auto at = std::find_if(all.begin(), all.end(),
                           [&](const core::PodCondition& c) { return c.type == type; });
    if (at == all.end()) {
      at = all.emplace(all.end());
      at->type = type;
    }
    std::string value = verdict.holds ? "True" : "False";
    if (at->status != value) {
      at->status = value;
      at->lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(input_.now));
    }
    at->observedGeneration = input_.pod->metadata.generation;
    at->reason = verdict.reason;
    at->message = verdict.message;
  }
  // For conditions that are absent instead of false.
  void set_or_remove(const std::string& type, const Verdict& verdict) {
    if (verdict.holds) return set(type, verdict);
    std::erase_if(status_.conditions, [&](const auto& each) { return each.type == type; });
  }
  bool holds(const std::string& type) const {
    for (const auto& each : status_.conditions)
      if (each.type == type) return each.status == "True";
    return false;
  }

 private:
  const PodInput& input_;
  core::PodStatus& status_;
};

Verdict judge_initialized(const PodInput& input, const std::vector<ContainerFacts>& all,
                          const std::string& phase) {
  if (phase == "Succeeded") return {true, "PodCompleted", ""};
  if (initialized(input, all)) return {};
  std::vector<std::string> names;
  for (const auto& c : all)
    if (c.init && !(c.sidecar ? c.started() : c.ready())) names.push_back(c.spec->name);
  if (names.empty() && !input.runtime_status && phase != "Pending") return {};
  return {names.empty(), names.empty() ? "" : "ContainersNotInitialized",
          names.empty() ? "" : "containers with incomplete status: " + join(names)};
}

Verdict judge_containers(const std::vector<ContainerFacts>& all, const std::string& phase) {
  if (phase == "Succeeded") return {false, "PodCompleted", ""};
  if (phase == "Failed") return {false, "PodFailed", ""};
  std::vector<std::string> names;
  for (const auto& c : all)
    if ((!c.init || c.sidecar) && !c.ephemeral && !c.ready()) names.push_back(c.spec->name);
  if (names.empty()) return {};
  return {false, "ContainersNotReady", "containers with unready status: " + join(names)};
}

Verdict judge_ready(const PodInput& input, const Conditions& conditions,
                    const Verdict& containers) {
  if (!containers.holds) return containers;
  // The pod is not being deleted, so nothing else removes it from its Services in time.
  if (const auto& eviction = input.tracked->eviction; eviction && eviction->for_shutdown())
    return {false, "NodeShutdown", "the node is shutting down"};
  std::string missing;
  for (const auto& gate : input.pod->spec.readinessGates)
    if (!conditions.holds(gate.conditionType))
      missing += (missing.empty() ? "" : ", ") +
                 std::string("corresponding condition of pod readiness gate \"") +
                 gate.conditionType + "\" does not exist or is not True.";
  if (missing.empty()) return {};
  return {false, "ReadinessGatesNotReady", missing};
}

Verdict judge_resizing(const PodInput& input, const std::vector<ContainerFacts>& all) {
  for (const auto& c : all)
    if (const auto& error = c.tracked->resize_error; resize_of(input, c) != Resize::none)
      return {true, error.empty() ? "" : "Error", error};
  return {false};
}

void set_conditions(const PodInput& input, const std::vector<ContainerFacts>& all,
                    core::PodStatus& status) {
  Conditions conditions(input, status);
  Verdict containers = judge_containers(all, status.phase);
  conditions.set("PodReadyToStartContainers",
                 {input.runtime_status && input.runtime_status->ready, "", ""});
  conditions.set("Initialized", judge_initialized(input, all, status.phase));
  conditions.set("Ready", judge_ready(input, conditions, containers));
  conditions.set("ContainersReady", containers);
  conditions.set("PodScheduled", {});
  if (const auto& eviction = input.tracked->eviction;
      eviction && eviction->cause != Eviction::Cause::own_limit)
    conditions.set("DisruptionTarget", {true, "TerminationByKubelet", eviction->message});
  const auto& pending = input.allocation.pending;
  conditions.set_or_remove(
      "PodResizePending",
      pending ? Verdict{true, pending->reason, pending->message} : Verdict{false});
  conditions.set_or_remove("PodResizeInProgress", judge_resizing(input, all));
}

void set_addresses(const PodInput& input, core::PodStatus& status) {
  status.hostIP = input.node_ip;
  status.hostIPs = input.node_ip.empty() ? std::vector<core::HostIP>{}
                                         : std::vector{core::HostIP{input.node_ip}};
  std::string ip = input.pod->spec.hostNetwork ? input.node_ip
                   : input.runtime_status      ? input.runtime_status->ip
                                               : "";
  if (ip.empty()) return;  // keep the last known address, for example for a completed pod
  status.podIP = ip;
  status.podIPs = {core::PodIP{ip}};
}

}  // namespace

const char* reason_of(const runtime::Exit& exit) {
  return exit.oom_killed     ? "OOMKilled"
         : exit.start_failed ? "StartError"
         : exit.lost         ? "ContainerStatusUnknown"
         : exit.code == 0    ? "Completed"
                             : "Error";
}

std::string container_id(const std::string& runtime, const Uid& uid, const std::string& container,
                         uint32_t attempt) {
  return fmt::format("{}://{}/{}/{}", runtime, uid, container, attempt);
}

core::ContainerStatus container_status(const PodInput& input, const ContainerFacts& c,
                                       const std::string& phase, bool pod_initialized) {
  core::ContainerStatus status;
  status.name = c.spec->name;
  status.image = c.spec->image;
  if (!c.current) {
    set_from_stored(input, c, phase, pod_initialized, status);
    return status;
  }
  set_from_run(input, c, pod_initialized, status);
  status.started = c.started();
  status.ready = c.ready() && (c.init ? true : !is_terminal(phase));
  SHOAL_INVARIANT(!status.ready || c.init || status.state.running, "a ready container is running");
  return status;
}

core::PodStatus status_of(const PodInput& input) {
  const core::Pod& pod = *input.pod;
  core::PodStatus status = pod.status;
  auto all = facts_of(input);
  PodPhase phase = phase_of(input, all);
  SHOAL_INVARIANT(!is_terminal(pod.status.phase) || phase.phase == pod.status.phase,
                  "a terminal phase never changes");
  status.phase = phase.phase;
  status.reason = phase.reason;
  status.message = phase.message;
  // Clients assume that a resize is finished if its generation is observed and there is no resize
  // condition.
  const int64_t checked = input.allocation.generation;  // 0: the runtime does not resize
  status.observedGeneration =
      checked ? std::min(checked, pod.metadata.generation) : pod.metadata.generation;
  // A pod that the node has rejected has no start time and no container statuses.
  if (phase.phase == "Failed" && !input.runtime_status && status.startTime.is_zero()) return status;
  if (status.startTime.is_zero()) status.startTime = api::Time::from_unix_ns(to_unix_ns(input.now));
  set_addresses(input, status);
  status.initContainerStatuses.clear();
  status.containerStatuses.clear();
  status.ephemeralContainerStatuses.clear();
  bool ready_to_start = initialized(input, all);
  for (const auto& c : all) {
    auto& list = c.ephemeral ? status.ephemeralContainerStatuses
                 : c.init    ? status.initContainerStatuses
                             : status.containerStatuses;
    list.push_back(container_status(input, c, phase.phase, ready_to_start));
    report_resources(input, c, list.back());
  }
  set_conditions(input, all, status);
  return status;
}

}  // namespace shoal::agent
