#include "node/agent/lifecycle/pod_phase.hpp"

namespace shoal::agent {
namespace {

struct Tally {
  size_t waiting = 0, running = 0, again = 0, succeeded = 0, failed = 0;
};

Tally tally(const PodInput& input, const std::vector<ContainerFacts>& all, bool init) {
  Tally t;
  for (const auto& c : all) {
    if (c.init != init || c.sidecar || c.ephemeral) continue;
    auto o = restart_plan(input, c);
    switch (o.phase) {
      case ContainerPhase::fresh:
        ++t.waiting;
        break;
      case ContainerPhase::running:
        ++(c.runs() ? t.running : o.next_attempt ? t.again : t.waiting);
        break;
      case ContainerPhase::backing_off:
        ++(o.next_attempt ? t.again : t.waiting);
        break;
      case ContainerPhase::due:
        ++t.again;
        break;
      case ContainerPhase::succeeded:
        ++t.succeeded;
        break;
      case ContainerPhase::failed:
        ++t.failed;
        break;
    }
  }
  return t;
}

std::optional<Duration> deadline_in(const PodInput& input) {
  const auto& limit = input.pod->spec.activeDeadlineSeconds;
  if (!limit || input.pod->status.startTime.is_zero()) return std::nullopt;
  return std::chrono::seconds(*limit) - (input.mono - input.tracked->active_since);
}

bool anything_runs(const std::vector<ContainerFacts>& all) {
  for (const auto& c : all)
    if (c.runs() || c.tracked->starting) return true;
  return false;
}

}  // namespace

bool past_deadline(const PodInput& input) {
  auto left = deadline_in(input);
  return left && *left <= Duration::zero();
}

std::optional<Duration> until_deadline(const PodInput& input) {
  auto left = deadline_in(input);
  return left && *left > Duration::zero() ? left : std::nullopt;
}

PodPhase phase_of(const PodInput& input, const std::vector<ContainerFacts>& all) {
  const auto& stored = input.pod->status;
  if (is_terminal(stored.phase)) return {stored.phase, stored.reason, stored.message};
  if (input.rejection && !input.runtime_status)
    return {"Failed", input.rejection->reason, "Pod was rejected: " + input.rejection->message};
  if (const auto& eviction = input.tracked->eviction; eviction && !anything_runs(all))
    return {"Failed", eviction->for_shutdown() ? "Terminated" : "Evicted", eviction->message};
  if (past_deadline(input) && !anything_runs(all))
    return {"Failed", "DeadlineExceeded",
            "Pod was active on the node longer than the specified deadline"};
  // A stopped pod that waits only for finalizers needs a terminal phase, or its resources would
  // stay reserved.
  const auto& metadata = input.pod->metadata;
  if (metadata.deletionGracePeriodSeconds == 0 && !metadata.finalizers.empty() &&
      !input.runtime_status)
    return {"Failed", "", ""};
  // Containers of a pod that is being deleted are never restarted.
  if (!input.pod->metadata.deletionTimestamp.is_zero() && !input.runtime_status)
    return {stored.phase.empty() ? "Pending" : stored.phase, "", ""};
  Tally init = tally(input, all, true);
  Tally main = tally(input, all, false);
  bool begun = main.running + main.again + main.succeeded + main.failed > 0;
  if (init.failed > 0 && !begun) return {"Failed", "", ""};
  if (main.waiting > 0) return {"Pending", "", ""};
  if (main.running + main.again > 0) return {"Running", "", ""};
  if (main.failed > 0) return {"Failed", "", ""};
  return {"Succeeded", "", ""};
}

}  // namespace shoal::agent
