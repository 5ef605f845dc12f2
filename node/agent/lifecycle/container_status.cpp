#include "node/agent/lifecycle/container_status.hpp"

#include <fmt/format.h>

#include "node/agent/lifecycle/images.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/status.hpp"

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
  return status;
}

}  // namespace shoal::agent
