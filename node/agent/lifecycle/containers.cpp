#include "node/agent/lifecycle/containers.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"
#include "schema/kinds/core/restart_rules.hpp"

namespace shoal::agent {
namespace {

using runtime::ContainerState;

void show_attempts(ContainerFacts& facts, const runtime::SandboxStatus& runtime_status) {
  for (const auto& each : runtime_status.containers)
    if (each.name == facts.spec->name && (!facts.current || each.attempt > facts.current->attempt))
      facts.current = &each;
  if (facts.current == nullptr) return;
  for (const auto& each : runtime_status.containers)
    if (each.name == facts.spec->name && each.attempt < facts.current->attempt)
      if (!facts.previous || each.attempt > facts.previous->attempt) facts.previous = &each;
}

bool ever_ran(const core::ContainerStatus& stored) {
  return !stored.containerID.empty() || stored.restartCount > 0;
}

// Returns the exit code of the last run. If the runtime has lost its record with the sandbox, it is
// taken from the pod's status. Init containers run again in a new sandbox.
std::optional<int32_t> exit_code(const ContainerFacts& c) {
  if (c.current) return c.current->exit.code;
  if (c.init || !c.stored || !ever_ran(*c.stored)) return std::nullopt;
  for (const auto* state : {&c.stored->state, &c.stored->lastState})
    if (state->terminated) return state->terminated->exitCode;
  return 137;
}

uint32_t next_attempt(const ContainerFacts& c) {
  if (c.current) return c.current->attempt + 1;
  if (c.stored && ever_ran(*c.stored)) return static_cast<uint32_t>(c.stored->restartCount) + 1;
  return 0;
}

bool starts_again(const PodInput& input, const ContainerFacts& c, int32_t code) {
  if (c.init && !c.sidecar && code == 0) return false;
  return restarts_after(input.pod->spec, *c.spec, code);
}

void wait_after(RestartPlan& restart_plan, Duration delay, Duration passed,
                ContainerPhase otherwise) {
  restart_plan.delay = delay;
  restart_plan.wait = delay - passed;
  restart_plan.phase =
      restart_plan.wait > Duration::zero() ? ContainerPhase::backing_off : otherwise;
}

}  // namespace

const core::ContainerStatus* stored_status(const core::PodStatus& pod, const std::string& name) {
  for (const auto* list :
       {&pod.containerStatuses, &pod.initContainerStatuses, &pod.ephemeralContainerStatuses})
    for (const auto& each : *list)
      if (each.name == name) return &each;
  return nullptr;
}

Duration back_off(uint32_t crashes) {
  if (crashes == 0) return Duration::zero();
  return exponential_backoff(back_off_first, back_off_max, crashes);
}

const core::Probe* probe_of(const core::Container& container, ProbeKind kind) {
  const schema::Boxed<core::Probe>* probe = nullptr;
  switch (kind) {
    case ProbeKind::startup:
      probe = &container.startupProbe;
      break;
    case ProbeKind::readiness:
      probe = &container.readinessProbe;
      break;
    case ProbeKind::liveness:
      probe = &container.livenessProbe;
      break;
  }
  return *probe ? &**probe : nullptr;
}

bool ContainerFacts::started() const {
  if (!current || current->state != ContainerState::running || tracked->post_start_running)
    return false;
  return !spec->startupProbe || probe(ProbeKind::startup).passed;
}

bool ContainerFacts::ready() const {
  if (ephemeral) return false;
  if (init && !sidecar)
    return current ? !runs() && current->exit.code == 0 : stored && stored->ready;
  return started() && (!spec->readinessProbe || probe(ProbeKind::readiness).passed);
}

std::vector<ContainerFacts> facts_of(const PodInput& input) {
  static const TrackedContainer nothing;
  std::vector<ContainerFacts> all;
  const auto& spec = input.pod->spec;
  all.reserve(spec.initContainers.size() + spec.containers.size());
  auto add = [&](const core::Container& container, bool init) {
    ContainerFacts facts;
    facts.spec = &container;
    facts.init = init;
    facts.sidecar = init && container.restartPolicy == "Always";
    facts.tracked = find_tracked(*input.tracked, container.name);
    if (!facts.tracked) facts.tracked = &nothing;
    facts.stored = stored_status(input.pod->status, container.name);
    if (input.runtime_status) show_attempts(facts, *input.runtime_status);
    all.push_back(facts);
  };
  for (const auto& container : spec.initContainers) add(container, true);
  for (const auto& container : spec.containers) add(container, false);
  for (const auto& container : input.tracked->ephemeral) {
    add(container, false);
    all.back().ephemeral = true;
  }
  return all;
}

RestartPlan restart_plan(const PodInput& input, const ContainerFacts& c) {
  RestartPlan result;
  result.next_attempt = next_attempt(c);
  if (c.runs() || c.tracked->starting) {
    result.phase = ContainerPhase::running;
    return result;
  }
  const auto code = exit_code(c);
  if (c.current && c.tracked->replacing) {
    // The container has not failed, so neither the restart policy nor the backoff applies.
    result.phase = ContainerPhase::due;
    return result;
  }
  if (code && !starts_again(input, c, *code)) {
    result.phase = *code == 0 ? ContainerPhase::succeeded : ContainerPhase::failed;
    return result;
  }
  if (c.tracked->start_failed) {
    wait_after(result, back_off(c.tracked->start_failures), input.mono - *c.tracked->start_failed,
               code ? ContainerPhase::due : ContainerPhase::fresh);
    return result;
  }
  if (!code) return result;
  uint32_t crashes = result.next_attempt - 1;
  crashes -= std::min(crashes, c.tracked->back_off_reset_attempt);
  const auto passed = c.tracked->ended ? input.mono - *c.tracked->ended : back_off_max;
  wait_after(result, back_off(crashes), passed, ContainerPhase::due);
  return result;
}

bool initialized(const PodInput& input, const std::vector<ContainerFacts>& all) {
  bool done = true;
  for (const auto& c : all) {
    if (!c.init && !c.ephemeral && c.current) return true;
    if (!c.init) continue;
    done = done &&
           (c.sidecar ? c.started() : restart_plan(input, c).phase == ContainerPhase::succeeded);
  }
  return done;
}

}  // namespace shoal::agent
