#include "tools/chaos/verdict/report.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t fault_reasons_max = 10;

std::vector<Verdict> verdicts_of(const Run& run, const CallIndex& calls, RunBoth run_both) {
  const auto samples = annotate_samples(run);
  const ApiVerdicts api = judge_api(run, calls, WindowSize{}, run_both);
  const FailoverVerdicts failover = judge_failover(run, calls, samples);
  std::vector<Verdict> verdicts = {api.writes_kept,
                                   api.linearizable,
                                   api.watches,
                                   judge_lease_bound_pods(run),
                                   judge_deposed_controllers(run),
                                   unless_overloaded(judge_actors_return(run), run),
                                   unless_overloaded(failover.dead_nodes_leave, run),
                                   unless_overloaded(failover.living_nodes_stay, run),
                                   unless_overloaded(failover.controllers_progress, run),
                                   unless_overloaded(judge_services(run, samples), run),
                                   judge_convergence(run),
                                   unless_overloaded(judge_fault_ends(run), run),
                                   judge_crashes(run)};

  if (has_application(run))
    verdicts.insert(verdicts.end(), {judge_application_recovery(run), judge_containers(run)});
  std::ranges::move(judge_database(run), std::back_inserter(verdicts));
  size_t probes = 0;
  for (const ProbeRecord& probe : run.probes) {
    if (probe.built_in) continue;
    ++probes;
    verdicts.push_back(judge_probe(run, probe, probes));
  }
  return verdicts;
}

// Applies what the workload has recorded about checks that it could not set up.
void apply_setup_problems(const Run& run, std::vector<Verdict>& verdicts) {
  for (Verdict& verdict : verdicts) {
    if (const auto doubt = run.doubts.find(verdict.id); doubt != run.doubts.end())
      verdict = with_doubt(verdict, doubt->second);
    const auto reason = run.unavailable.find(verdict.id);
    if (verdict.outcome != Outcome::never_exercised) {
      verdict.expected = true;
    } else if (reason != run.unavailable.end()) {
      verdict.expected = false;
      verdict.detail = reason->second;
    }
  }
}

// Later records can excuse a violation, but then the property is not known to hold either.
void mark_withdrawn(const Run& run, std::vector<Verdict>& verdicts) {
  for (const Alert& alert : run.alerts) {
    const auto verdict = std::ranges::find(verdicts, alert.property, &Verdict::id);
    if (verdict == verdicts.end() || verdict->outcome == Outcome::violated) continue;
    verdict->detail = fmt::format("the violation that was shown at {} is withdrawn, because {}",
                                  short_duration(alert.at),
                                  verdict->outcome == Outcome::inconclusive
                                      ? verdict->detail
                                      : "later records do not confirm that " + alert.summary);
    verdict->outcome = Outcome::inconclusive;
  }
}

// Returns why a fault leaves the run inconclusive, or an empty string.
std::string doubt_about(const FaultRecord& fault, bool run_is_over) {
  if (!fault.refusal.empty()) return "was refused: " + fault.refusal;
  if (!fault.ended) return run_is_over ? "is not known to have ended" : "";
  if (fault.had_effect) return "";
  return "shows no effect" + (fault.evidence.empty() ? "" : ": " + fault.evidence);
}

// Some drawn faults meet an idle target, or one that another fault has just removed. They do not
// count as coverage.
bool misses_are_expected(const Run& run) {
  return run.plan.find("explores") && 2 * count_effective_faults(run) > run.faults.size();
}

void add_doubts_about_faults(const Run& run, std::vector<std::string>& reasons) {
  const bool may_miss = misses_are_expected(run);
  size_t doubtful = 0;
  for (const FaultRecord& fault : run.faults) {
    const bool missed = !fault.had_effect && (fault.ended || !fault.refusal.empty());
    if (missed && may_miss) continue;
    // Nothing makes the application of --target write to its volumes.
    const bool may_be_idle = run.plan.find("derived") && fault.type == "SlowVolume";
    if (may_be_idle && fault.began && fault.ended) continue;

    const std::string doubt = doubt_about(fault, run.end != RunEnd::running);
    if (doubt.empty()) continue;
    ++doubtful;
    if (doubtful <= fault_reasons_max)
      reasons.push_back(fmt::format("The fault {} ({}) {}", fault.name, fault_label(fault), doubt));
  }
  if (doubtful > fault_reasons_max)
    reasons.push_back(fmt::format("There is no evidence for {} either.",
                                  count_of(doubtful - fault_reasons_max, "other fault")));
}

// A plan that is derived from --target must kill a pod of each workload of the target.
bool target_was_spared(const Run& run) {
  if (!run.plan.find("derived")) return false;
  const auto kills_target = [&](const FaultRecord& fault) {
    return fault.type == "KillPod" && !is_own_pod(fault.target, run);
  };
  return run.plan.find("sparesPods") || std::ranges::none_of(run.faults, kills_target);
}

// Returns a sentence for each reason for which the run is inconclusive.
std::vector<std::string> doubts_about(const Run& run, const std::vector<Verdict>& verdicts) {
  std::vector<std::string> reasons;
  const std::string why = run.end_reason.empty() ? "." : ": " + run.end_reason;
  if (run.end == RunEnd::interrupted) reasons.push_back("The run was interrupted" + why);
  if (run.end == RunEnd::aborted) reasons.push_back("The run was aborted" + why);

  add_doubts_about_faults(run, reasons);
  for (const ProbeRecord& probe : run.probes)
    if (!probe.built_in && probe.results.size() >= probe_results_max)
      reasons.push_back(
          fmt::format("Only the first {} of the probe \"{}\" were recorded; raise its every=.",
                      count_of(probe.results.size(), "attempt"), probe.name));
  for (const Verdict& verdict : verdicts)
    if (verdict.outcome == Outcome::inconclusive)
      reasons.push_back(fmt::format("\"{}\" is inconclusive: {}.", verdict.title, verdict.detail));

  // A run that did not complete is expected to have missed properties.
  if (run.end != RunEnd::completed) return reasons;
  if (run.faults.empty()) reasons.push_back("No fault was injected.");
  if (target_was_spared(run))
    reasons.push_back(
        "A workload of the target has lost no pod; the steps that were left out tell why.");
  for (const Verdict& verdict : verdicts) {
    if (verdict.outcome == Outcome::never_exercised && verdict.expected)
      reasons.push_back(
          fmt::format("\"{}\" was never exercised: {}.", verdict.title, verdict.detail));
    if (verdict.outcome == Outcome::held && verdict.unchecked > verdict.checks)
      reasons.push_back(
          fmt::format("\"{}\" is mostly unchecked: {}.", verdict.title, verdict.detail));
  }
  return reasons;
}

void set_result(const Run& run, Report& report) {
  const auto count = [&](Outcome outcome) -> uint64_t {
    return std::ranges::count(report.verdicts, outcome, &Verdict::outcome);
  };
  const std::string held = count_of(count(Outcome::held), "property", "properties");
  const uint64_t violated = count(Outcome::violated);

  if (violated > 0) {
    report.result = RunResult::violated;
    report.headline = fmt::format("{} of {} properties {} violated.", violated,
                                  report.verdicts.size(), violated == 1 ? "was" : "were");
  } else if (run.end == RunEnd::running) {
    report.result = RunResult::running;
    report.headline = fmt::format("The run has not ended. So far, {} held.", held);
  } else if (!report.reasons.empty()) {
    report.result = RunResult::inconclusive;
    report.headline = "No property was violated, but the run does not prove that all of them hold.";
  } else {
    report.result = RunResult::held;
    report.headline =
        fmt::format("{} held under {}.", held, count_of(count_effective_faults(run), "fault"));
  }
}

}  // namespace

void run_in_turn(const Task& first, const Task& second) {
  first();
  second();
}

Report judge(const Run& run, RunBoth run_both) {
  const CallIndex calls(run.calls);
  Report report;
  report.verdicts = verdicts_of(run, calls, run_both);
  apply_setup_problems(run, report.verdicts);
  mark_withdrawn(run, report.verdicts);
  std::ranges::stable_partition(report.verdicts, &Verdict::of_application);

  report.reasons = doubts_about(run, report.verdicts);
  set_result(run, report);
  measure_recovery(run, calls, report);
  report.application = measure_application(run);
  return report;
}

int exit_code(const Report& report) {
  if (report.result == RunResult::held) return 0;
  if (report.result == RunResult::violated) return 1;
  return 3;  // 2 means that the command itself has failed
}

}  // namespace shoal::chaos
