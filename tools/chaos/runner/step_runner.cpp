#include "tools/chaos/runner/step_runner.hpp"

#include <fmt/format.h>

#include <set>

#include "tools/chaos/plan/describe.hpp"
#include "tools/chaos/plan/fit.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/runner/preflight.hpp"
#include "tools/chaos/runner/run_control.hpp"
#include "tools/chaos/search/replay.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration target_patience = 10s;
constexpr Duration target_poll_gap = 250ms;
constexpr Duration remarkable_recovery = 1s;
constexpr int undrawn_steps_max = 20;  // in a row

}  // namespace

// A selector can match nothing for a moment, for example during an election.
Result<std::vector<FaultTarget>> StepRunner::find_targets(const PlannedStep& planned) {
  const MonoTime limit = runner_now() + target_patience;
  for (;;) {
    const Status updated = update_inventory({planned.step, 1}, connections, cluster);
    halt_monitor.check_stops(cluster.nodes);
    cluster.missing_pods = workload.missing_pods();
    auto targets = updated.ok() ? choose_targets(*planned.step, cluster, planned.choice) : updated;
    // The damage limits assume that all nodes are healthy.
    const std::string problems = force ? "" : health_problems(cluster.nodes);
    if (updated.ok() && !problems.empty())
      targets = Status(Code::unavailable, problems);
    else if (targets.ok() || (updated.ok() && plan.day.adapts))
      return targets;
    if (runner_now() > limit || !sleep_unless_stopped(target_poll_gap, control.halted()))
      return targets;
  }
}

Status StepRunner::inject_step(const PlannedStep& planned) {
  SHOAL_ASSIGN(auto targets, find_targets(planned));
  // A new pod of a rollout may take as long as any other recovery.
  for (FaultTarget& target : targets)
    if (target.spec.type == "RollingRestart" &&
        Duration(target.spec.duration.ns()) < plan.day.limits.recovery)
      target.spec.duration = api::Duration::from_ns(plan.day.limits.recovery.count());
  SHOAL_TRY(check_damage(targets, cluster, plan.day.limits, force));
  record_step(*planned.step, targets, cluster, control.now(), carried_out);
  return injector.inject(targets);
}

void StepRunner::await_recovery() {
  if (control.halted().stop_requested()) return;
  control.enter(RunPhase::recovering);
  const Duration began = control.now();
  const auto remaining = workload.converge(plan.day.limits.recovery, control.halted());
  halt_monitor.check_kills();
  if (control.halted().stop_requested()) return;
  if (!remaining.empty())
    control.halt(RunEnd::aborted,
                 fmt::format("there was no recovery within {}: {}",
                             duration_text(plan.day.limits.recovery), fmt::join(remaining, "; ")));
  else if (database && !database->await_recovery()) {
    database->finish();  // reads may still show lost writes
    control.halt(RunEnd::aborted, "the database, or a command for it, no longer works");
  } else if (const Duration took = control.now() - began; took >= remarkable_recovery)
    control.say("     steady after " + tenths_text(took));
}

void StepRunner::await_late_damage() {
  workload.await_readiness_probes(plan.day.limits.recovery, control.halted());
  await_recovery();
}

std::vector<std::string> StepRunner::run() {
  std::vector<std::string> left_out;
  std::set<const GameStep*> reported, injected;
  const Duration ends = plan.day.length ? control.now() + *plan.day.length : Duration::max();
  size_t skipped = 0;  // in a row
  for (size_t index = 0; const auto planned = planned_step(plan, index); ++index) {
    control.enter(RunPhase::injecting);
    const Duration pause = skipped > 0 ? Duration{0} : planned->pause + planned->step->wait;
    if (!sleep_unless_stopped(std::min(pause, ends - control.now()), control.halted()) ||
        control.now() >= ends)
      break;
    if (planned->step->faults.empty()) {
      record_step(*planned->step, {}, cluster, control.now() - pause, carried_out);
      continue;
    }
    if (workload.missing_pods() > 0) await_recovery();
    const Status status = inject_step(*planned);
    if (control.halted().stop_requested()) break;
    skipped = status.ok() ? 0 : skipped + 1;
    const std::string refusal = describe_step(*planned->step) + ": " + status.message();
    if (status.ok()) {
      injected.insert(planned->step);
      await_recovery();
    } else if (!plan.day.adapts) {
      control.halt(RunEnd::aborted,
                   fmt::format("line {}: {}", planned->step->faults.front().line, refusal));
    } else if (reported.insert(planned->step).second) {
      control.say("left out: " + refusal);
      left_out.push_back(refusal);
    }
    // The cluster may have broken down since its last recovery, or a part of the step was injected.
    if (!status.ok() && (status.code() == Code::unavailable || planned->step->faults.size() > 1))
      await_recovery();
    if (skipped >= plan.day.steps.size())
      control.halt(RunEnd::aborted, "the cluster cannot carry out any step of the preset");
  }
  await_late_damage();
  for (const GameStep* step : injected) reported.erase(step);
  if (2 * reported.size() > plan.day.steps.size() && !control.halted().stop_requested())
    control.halt(RunEnd::aborted, "the cluster could not carry out most steps of the preset");
  return left_out;
}

Result<GameStep> StepRunner::draw_step(Explorer& explorer, uint64_t choice) {
  SHOAL_TRY(update_inventory({&explorer.scope(), 1}, connections, cluster));
  GameStep step = explorer.draw(cluster, choice, [&](const auto& targets) -> Status {
    SHOAL_TRY(check_damage(targets, cluster, plan.day.limits, force));
    const live::FaultSpec& added = targets.back().spec;
    return is_fault_object(added.type) ? try_fault_on_node(connections, added) : Status();
  });
  if (step.faults.empty()) return Status(Code::not_found, "none of its faults fits the cluster");
  return step;
}

json::Value StepRunner::explore() {
  if (cluster.local && !plan.day.limits.keep_quorum)
    control.say("this is a local cluster, so a step may take all of its nodes out of service");
  Explorer explorer(plan.day, plan.seed, plan.attacks_target);
  const Duration ends = control.now() + *plan.day.length;
  int failures = 0;
  for (size_t index = 0;; ++index) {
    control.enter(RunPhase::injecting);
    const PlannedStep planned = *planned_step(plan, index);
    if (!sleep_unless_stopped(std::min(planned.pause, ends - control.now()), control.halted()) ||
        control.now() >= ends)
      break;
    const auto step = draw_step(explorer, planned.choice);
    // One fault may have removed the target of another.
    const Status status = step.ok() ? inject_step({&*step, planned.choice}) : step.status();
    if (!status.ok()) control.say("     not injected: " + status.message());
    failures = status.ok() ? 0 : failures + 1;
    await_recovery();
    if (failures == undrawn_steps_max)
      control.halt(RunEnd::aborted, "the cluster cannot carry out its steps: " + status.message());
  }
  await_late_damage();
  return explorer.coverage(injector.records());
}

}  // namespace shoal::chaos
