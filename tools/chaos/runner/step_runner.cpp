// The loops over the steps of a plan and of an exploration.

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
constexpr Duration remarkable_recovery = 1s;  // a shorter one gets no line of progress
constexpr int undrawn_steps_max = 20;  // an exploration gives up after so many failures in a row

}  // namespace

// A selector can match nothing for a moment, for example during an election.
Result<std::vector<FaultTarget>> StepRunner::find_targets(const PlannedStep& planned) {
  const MonoTime limit = runner_now() + target_patience;
  for (;;) {
    const Status updated = update_inventory({planned.step, 1}, connections, cluster);
    halt_monitor.check_stops(cluster.nodes);
    cluster.missing_pods = workload.missing_pods();

    // The damage limits assume that all nodes are healthy.
    const std::string problems = force ? "" : health_problems(cluster.nodes);
    Status failure = updated;
    if (updated.ok() && !problems.empty()) failure = {Code::unavailable, problems};
    if (failure.ok()) {
      auto targets = choose_targets(*planned.step, cluster, planned.choice);
      // A preset does not wait for a match, because it may leave the step out.
      if (targets.ok() || plan.day.adapts) return targets;
      failure = targets.status();
    }

    if (runner_now() > limit) return failure;
    if (!sleep_unless_stopped(target_poll_gap, control.halted())) return failure;
  }
}

Status StepRunner::inject_step(const PlannedStep& planned) {
  SHOAL_ASSIGN(auto targets, find_targets(planned));

  // A new pod of a rollout may take as long as any other recovery.
  const Duration recovery = plan.day.limits.recovery;
  for (FaultTarget& target : targets) {
    live::FaultSpec& spec = target.spec;
    if (spec.type == "RollingRestart" && Duration(spec.duration.ns()) < recovery)
      spec.duration = api::Duration::from_ns(recovery.count());
  }

  SHOAL_TRY(check_damage(targets, cluster, plan.day.limits, force));
  record_step(*planned.step, targets, cluster, control.now(), carried_out);
  return injector.inject(targets);
}

// Returns false if no further step may begin, because the run is halted or has reached `ends`.
bool StepRunner::pause_before_step(Duration pause, Duration ends) {
  control.enter(RunPhase::injecting);
  const bool slept = sleep_unless_stopped(std::min(pause, ends - control.now()), control.halted());
  return slept && control.now() < ends;
}

// Halts the run unless the cluster, the workload and the database recover in time.
void StepRunner::await_recovery() {
  if (control.halted().stop_requested()) return;
  control.enter(RunPhase::recovering);
  const Duration began = control.now();
  const auto remaining = workload.converge(plan.day.limits.recovery, control.halted());
  halt_monitor.check_kills();
  if (control.halted().stop_requested()) return;
  if (!remaining.empty())
    return control.halt(RunEnd::aborted, fmt::format("there was no recovery within {}: {}",
                                                     duration_text(plan.day.limits.recovery),
                                                     fmt::join(remaining, "; ")));

  const bool database_works = !database || database->await_recovery();
  if (!database_works) {
    database->finish();  // reads may still show lost writes
    return control.halt(RunEnd::aborted, "the database, or a command for it, no longer works");
  }

  const Duration took = control.now() - began;
  if (took >= remarkable_recovery) control.say("     steady after " + tenths_text(took));
}

// A readiness probe may need some time to notice the damage of the last step.
void StepRunner::await_late_damage() {
  workload.await_readiness_probes(plan.day.limits.recovery, control.halted());
  await_recovery();
}

std::vector<std::string> StepRunner::run() {
  const Duration ends = plan.day.length ? control.now() + *plan.day.length : Duration::max();
  std::vector<std::string> left_out;
  std::set<const GameStep*> failed;    // at least once
  std::set<const GameStep*> injected;  // likewise
  size_t failures_in_a_row = 0;

  for (size_t index = 0;; ++index) {
    const auto planned = planned_step(plan, index);
    if (!planned) break;
    const GameStep& step = *planned->step;
    const Duration pause = failures_in_a_row > 0 ? Duration{0} : planned->pause + step.wait;
    if (!pause_before_step(pause, ends)) break;
    if (step.faults.empty()) {
      record_step(step, /*targets=*/{}, cluster, control.now() - pause, carried_out);
      continue;
    }

    if (workload.missing_pods() > 0) await_recovery();
    const Status status = inject_step(*planned);
    if (control.halted().stop_requested()) break;
    if (status.ok()) {
      failures_in_a_row = 0;
      injected.insert(&step);
      await_recovery();
      continue;
    }

    const std::string refusal = describe_step(step) + ": " + status.message();
    if (!plan.day.adapts) {
      control.halt(RunEnd::aborted, fmt::format("line {}: {}", step.faults.front().line, refusal));
    } else if (!failed.contains(&step)) {
      failed.insert(&step);
      control.say("left out: " + refusal);
      left_out.push_back(refusal);
    }

    // The cluster may have broken down since its last recovery, or a part of the step was injected.
    if (status.code() == Code::unavailable || step.faults.size() > 1) await_recovery();
    ++failures_in_a_row;
    if (failures_in_a_row >= plan.day.steps.size())
      control.halt(RunEnd::aborted, "the cluster cannot carry out any step of the preset");
  }
  await_late_damage();

  const size_t never_injected =
      std::ranges::count_if(failed, [&](const GameStep* step) { return !injected.contains(step); });
  if (2 * never_injected > plan.day.steps.size())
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

  int failures_in_a_row = 0;
  for (size_t index = 0;; ++index) {
    // The plan provides only the pause and the random number.
    const PlannedStep planned = *planned_step(plan, index);
    if (!pause_before_step(planned.pause, ends)) break;

    const auto step = draw_step(explorer, planned.choice);
    // A drawn step can still fail, because one fault may remove the target of another.
    const Status status = step.ok() ? inject_step({&*step, planned.choice}) : step.status();
    if (!status.ok()) control.say("     not injected: " + status.message());

    failures_in_a_row = status.ok() ? 0 : failures_in_a_row + 1;
    await_recovery();
    if (failures_in_a_row == undrawn_steps_max)
      control.halt(RunEnd::aborted, "the cluster cannot carry out its steps: " + status.message());
  }
  await_late_damage();
  return explorer.coverage(injector.records());
}

}  // namespace shoal::chaos
