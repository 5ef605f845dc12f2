#include "node/agent/lifecycle/tracked_pod.hpp"

#include <algorithm>

#include "node/agent/lifecycle/containers.hpp"

namespace shoal::agent {
namespace {

using runtime::ContainerState;

const runtime::ContainerStatus* last_attempt(const runtime::SandboxStatus* runtime_status,
                                             const std::string& name) {
  const runtime::ContainerStatus* last = nullptr;
  if (runtime_status == nullptr) return last;
  for (const auto& each : runtime_status->containers)
    if (each.name == name && (!last || each.attempt >= last->attempt)) last = &each;
  return last;
}

// Returns the time since `then` according to the wall clock. It is used only for events before
// tracking began, because the wall clock may be changed.
Duration time_since(WallTime then, WallTime now) {
  return std::max(now - then, Duration::zero());
}

void note_end(TrackedContainer& tracked, const runtime::Exit& exit, WallTime now, MonoTime mono) {
  if (tracked.ended) return;
  const bool seen_running = tracked.running_since.has_value();
  tracked.ended = seen_running ? mono : mono - time_since(exit.finished, now);
  const auto lasted = seen_running ? mono - *tracked.running_since : exit.finished - exit.started;
  if (lasted >= back_off_reset_after) tracked.back_off_reset_attempt = tracked.attempt;
}

// Attempts from before tracking began do not count for the backoff. Only a container that has
// crashed by itself waits for the first delay.
void forgive(TrackedContainer& tracked, const core::Pod& pod,
             const runtime::SandboxStatus* runtime_status) {
  uint32_t next = 0;  // the first attempt that counts again
  for (const auto* list : {&pod.status.initContainerStatuses, &pod.status.containerStatuses})
    for (const auto& status : *list)
      if (status.name == tracked.name && !status.containerID.empty())
        next = static_cast<uint32_t>(status.restartCount) + 1;
  if (const auto* last = last_attempt(runtime_status, tracked.name)) {
    const bool ended = last->state == ContainerState::exited;
    next = last->attempt + (ended && last->exit.lost);
    if (ended && !last->exit.lost && next > 0) --next;
  }
  tracked.back_off_reset_attempt = std::max(tracked.back_off_reset_attempt, next);
}

void keep_verdicts(TrackedContainer& tracked, const core::Pod& pod) {
  auto keep = [&](const std::vector<core::ContainerStatus>& all) {
    for (const auto& status : all) {
      if (status.name != tracked.name || !status.state.running) continue;
      if (static_cast<uint32_t>(status.restartCount) != tracked.attempt) continue;
      tracked.probes[size_t(ProbeKind::startup)].passed = status.started.value_or(false);
      tracked.probes[size_t(ProbeKind::readiness)].passed = status.ready;
    }
  };
  keep(pod.status.containerStatuses);
  keep(pod.status.initContainerStatuses);
}

}  // namespace

TrackedContainer* find_tracked(TrackedPod& tracked, const std::string& container) {
  for (auto& each : tracked.containers)
    if (each.name == container) return &each;
  return nullptr;
}

const TrackedContainer* find_tracked(const TrackedPod& tracked, const std::string& container) {
  return find_tracked(const_cast<TrackedPod&>(tracked), container);
}

void refresh(TrackedPod& tracked, const runtime::SandboxStatus* runtime_status, WallTime now,
             MonoTime mono) {
  for (auto& each : tracked.containers) {
    const auto* last = last_attempt(runtime_status, each.name);
    if (last == nullptr) continue;
    if (last->attempt != each.attempt) {
      TrackedContainer next;
      next.name = each.name;
      next.attempt = last->attempt;
      next.back_off_reset_attempt = each.replacing ? each.attempt + 1 : each.back_off_reset_attempt;
      each = std::move(next);
    }
    if (last->state == ContainerState::running && !each.running_since)
      each.running_since = mono - time_since(last->started, now);
    if (last->state == ContainerState::exited) note_end(each, last->exit, now, mono);
  }
}

void note_ephemeral(TrackedPod& tracked, const core::Pod& pod) {
  for (const auto& from : pod.spec.ephemeralContainers) {
    if (find_tracked(tracked, from.name)) continue;
    tracked.containers.emplace_back().name = from.name;
    // Validation forbids all other fields.
    core::Container& to = tracked.ephemeral.emplace_back();
    to.name = from.name;
    to.image = from.image;
    to.imagePullPolicy = from.imagePullPolicy;
    to.command = from.command;
    to.args = from.args;
    to.workingDir = from.workingDir;
    to.env = from.env;
    to.envFrom = from.envFrom;
    to.volumeMounts = from.volumeMounts;
    to.volumeDevices = from.volumeDevices;
    to.terminationMessagePath = from.terminationMessagePath;
    to.terminationMessagePolicy = from.terminationMessagePolicy;
    to.securityContext = from.securityContext;
    to.stdin_ = from.stdin_;
    to.stdinOnce = from.stdinOnce;
    to.tty = from.tty;
    to.restartPolicy = "Never";
  }
}

TrackedPod track_pod(const core::Pod& pod, const runtime::SandboxStatus* runtime_status,
                     WallTime now, MonoTime mono) {
  TrackedPod tracked;
  const auto& began = pod.status.startTime;
  tracked.active_since =
      began.is_zero() ? mono : mono - time_since(bounded_wall(began.unix_s()), now);
  tracked.containers.reserve(pod.spec.initContainers.size() + pod.spec.containers.size());
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *list) {
      TrackedContainer fresh;
      fresh.name = container.name;
      tracked.containers.push_back(std::move(fresh));
    }
  refresh(tracked, runtime_status, now, mono);
  for (auto& each : tracked.containers) {
    keep_verdicts(each, pod);
    forgive(each, pod, runtime_status);
  }
  return tracked;
}

runtime::ContainerStatus& note_started(runtime::SandboxStatus& runtime_status,
                                       const std::string& container, uint32_t attempt,
                                       const std::string& image, WallTime at) {
  for (auto& each : runtime_status.containers)
    if (each.name == container && each.attempt == attempt) return each;
  runtime::ContainerStatus status;
  status.name = container;
  status.attempt = attempt;
  status.state = ContainerState::running;
  status.image = image;
  status.started = at;
  return runtime_status.containers.emplace_back(std::move(status));
}

void note_exit(runtime::SandboxStatus& runtime_status, const runtime::ContainerExited& exited) {
  const auto& key = exited.key;
  auto& run = note_started(runtime_status, key.name, key.attempt, "", exited.exit.started);
  run.state = ContainerState::exited;
  run.exit = exited.exit;
  run.started = exited.exit.started;
  run.id = exited.id;
}

void note_removed(runtime::SandboxStatus& runtime_status, const std::string& container,
                  uint32_t attempt) {
  std::erase_if(runtime_status.containers, [&](const runtime::ContainerStatus& each) {
    return each.name == container && each.attempt == attempt;
  });
}

}  // namespace shoal::agent
