#include "node/agent/lifecycle/memory.hpp"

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

void note_end(ContainerMemory& memory, const runtime::Exit& exit, WallTime now, MonoTime mono) {
  if (memory.ended) return;
  const bool seen_running = memory.running_since.has_value();
  memory.ended = seen_running ? mono : mono - time_since(exit.finished, now);
  const auto lasted = seen_running ? mono - *memory.running_since : exit.finished - exit.started;
  if (lasted >= calm_after) memory.calm_attempt = memory.attempt;
}

// Attempts from before tracking began do not count for the backoff. Only a container that has
// crashed by itself waits for the first delay.
void forgive(ContainerMemory& memory, const core::Pod& pod,
             const runtime::SandboxStatus* runtime_status) {
  uint32_t next = 0;  // the first attempt that counts again
  for (const auto* list : {&pod.status.initContainerStatuses, &pod.status.containerStatuses})
    for (const auto& status : *list)
      if (status.name == memory.name && !status.containerID.empty())
        next = static_cast<uint32_t>(status.restartCount) + 1;
  if (const auto* last = last_attempt(runtime_status, memory.name)) {
    const bool ended = last->state == ContainerState::exited;
    next = last->attempt + (ended && last->exit.lost);
    if (ended && !last->exit.lost && next > 0) --next;
  }
  memory.calm_attempt = std::max(memory.calm_attempt, next);
}

void keep_verdicts(ContainerMemory& memory, const core::Pod& pod) {
  auto keep = [&](const std::vector<core::ContainerStatus>& all) {
    for (const auto& status : all) {
      if (status.name != memory.name || !status.state.running) continue;
      if (static_cast<uint32_t>(status.restartCount) != memory.attempt) continue;
      memory.probes[size_t(ProbeKind::startup)].passed = status.started.value_or(false);
      memory.probes[size_t(ProbeKind::readiness)].passed = status.ready;
    }
  };
  keep(pod.status.containerStatuses);
  keep(pod.status.initContainerStatuses);
}

}  // namespace

ContainerMemory* find_memory(PodMemory& memory, const std::string& container) {
  for (auto& each : memory.containers)
    if (each.name == container) return &each;
  return nullptr;
}

const ContainerMemory* find_memory(const PodMemory& memory, const std::string& container) {
  return find_memory(const_cast<PodMemory&>(memory), container);
}

void refresh(PodMemory& memory, const runtime::SandboxStatus* runtime_status, WallTime now,
             MonoTime mono) {
  for (auto& each : memory.containers) {
    const auto* last = last_attempt(runtime_status, each.name);
    if (last == nullptr) continue;
    if (last->attempt != each.attempt) {
      ContainerMemory next;
      next.name = each.name;
      next.attempt = last->attempt;
      next.calm_attempt = each.replacing ? each.attempt + 1 : each.calm_attempt;
      each = std::move(next);
    }
    if (last->state == ContainerState::running && !each.running_since)
      each.running_since = mono - time_since(last->started, now);
    if (last->state == ContainerState::exited) note_end(each, last->exit, now, mono);
  }
}

void note_ephemeral(PodMemory& memory, const core::Pod& pod) {
  for (const auto& from : pod.spec.ephemeralContainers) {
    if (find_memory(memory, from.name)) continue;
    memory.containers.emplace_back().name = from.name;
    // Validation forbids all other fields.
    core::Container& to = memory.ephemeral.emplace_back();
    to.name = from.name;
    to.image = from.image;
    to.imagePullPolicy = from.imagePullPolicy;
    to.command = from.command;
    to.args = from.args;
    to.workingDir = from.workingDir;
    to.env = from.env;
    to.envFrom = from.envFrom;
    to.volumeMounts = from.volumeMounts;
    to.terminationMessagePath = from.terminationMessagePath;
    to.terminationMessagePolicy = from.terminationMessagePolicy;
    to.securityContext = from.securityContext;
    to.stdin_ = from.stdin_;
    to.stdinOnce = from.stdinOnce;
    to.tty = from.tty;
    to.restartPolicy = "Never";
  }
}

PodMemory remember(const core::Pod& pod, const runtime::SandboxStatus* runtime_status, WallTime now,
                   MonoTime mono) {
  PodMemory memory;
  const auto& began = pod.status.startTime;
  memory.active_since =
      began.is_zero() ? mono
                      : mono - time_since(WallTime(std::chrono::seconds(began.unix_s())), now);
  memory.containers.reserve(pod.spec.initContainers.size() + pod.spec.containers.size());
  for (const auto* list : {&pod.spec.initContainers, &pod.spec.containers})
    for (const auto& container : *list) {
      ContainerMemory fresh;
      fresh.name = container.name;
      memory.containers.push_back(std::move(fresh));
    }
  refresh(memory, runtime_status, now, mono);
  for (auto& each : memory.containers) {
    keep_verdicts(each, pod);
    forgive(each, pod, runtime_status);
  }
  return memory;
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
