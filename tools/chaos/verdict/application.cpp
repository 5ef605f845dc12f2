// Judges and measures the user's application: its probes and its workloads.

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t workload_rows_max = 12;

// Everything that went wrong with the application during the run. Each fault is then blamed for
// the disruptions between its beginning and the recovery from it.
struct Disruptions {
  std::vector<Period> gaps;  // a probe kept failing, or a workload had no ready pod
  // A workload had some ready pods but too few, or a probe was unobserved. These periods delay a
  // recovery, but are no outage.
  std::vector<Period> shortages;
  std::vector<Duration> errors;  // when attempts failed; sorted once all are known
};

// The periods in which the recorded status of pods was stale.
struct StaleStatus {
  std::vector<Period> without_nodes;    // no pod can have served
  std::vector<Period> without_samples;  // the run does not know whether pods served
};

void add_gaps(const std::vector<Period>& gaps, AvailabilityRow& row, Disruptions& disruptions) {
  for (const Period gap : gaps) {
    row.longest_gap = std::max(row.longest_gap, period_length(gap));
    disruptions.gaps.push_back(gap);
  }
}

// Returns for example "12 of 12 ok, 20 ms".
std::string probe_baseline_text(const Run& run, const ProbeEvidence& evidence) {
  uint64_t attempts = 0;
  std::vector<Duration> latencies;  // of the successful ones
  for (const ProbeResult& attempt : evidence.attempts) {
    if (attempt.asked >= run.baseline.to) continue;
    ++attempts;
    if (attempt.ok) latencies.push_back(attempt.answered - attempt.asked);
  }

  const std::string text = fmt::format("{} of {} ok", latencies.size(), attempts);
  if (latencies.empty()) return text;

  std::ranges::sort(latencies);
  const Duration median = latencies[latencies.size() / 2];
  // The callers measure in steps of 10 ms.
  return text + ", " + (median > 0s ? short_duration(median) : "under 10 ms");
}

void measure_probe(const Run& run, const ProbeRecord& probe, ApplicationReport& report,
                   Disruptions& disruptions) {
  const ProbeEvidence evidence = evidence_of(run, probe);
  uint64_t attempts = 0;
  uint64_t failed = 0;
  for (size_t i = 0; i < evidence.attempts.size(); ++i) {
    if (!evidence.counts[i]) continue;
    ++attempts;
    if (evidence.attempts[i].ok) continue;
    ++failed;
    disruptions.errors.push_back(evidence.attempts[i].answered);
  }
  if (attempts == 0) return;

  AvailabilityRow row{
      .name = probe.name,
      .baseline = probe_baseline_text(run, evidence),
      .share = static_cast<double>(attempts - failed) / (attempts + evidence.missed),
      .unobserved = total_length(evidence.unobserved)};
  add_gaps(probe_gaps(evidence), row, disruptions);
  std::ranges::copy(evidence.unobserved, std::back_inserter(disruptions.shortages));

  report.rows.push_back(std::move(row));
  report.attempts += attempts;
  report.failed_attempts += failed;
  if (!probe.depth.empty())
    report.depths.push_back(fmt::format("The probe '{}' checks {}.", probe.name, probe.depth));
}

// The workload must have at least one count.
AvailabilityRow measure_workload(const Run& run, const WorkloadRecord& workload,
                                 const StaleStatus& stale, Disruptions& disruptions) {
  const std::vector<ReadyCount>& counts = workload.counts;
  // A workload that wants no pods is down, but that is no gap.
  std::vector<Period> down = stale.without_nodes;
  std::vector<Period> gaps = stale.without_nodes;
  for (size_t i = 0; i < counts.size(); ++i) {
    const ReadyCount& count = counts[i];
    const Period period{count.at, i + 1 < counts.size() ? counts[i + 1].at : run.elapsed};
    if (count.ready == 0) down.push_back(period);
    if (count.ready >= count.wanted) continue;

    if (count.ready == 0)
      gaps.push_back(period);
    else
      disruptions.shortages.push_back(period);
  }

  std::vector<Period> down_or_unobserved = down;
  std::ranges::copy(stale.without_samples, std::back_inserter(down_or_unobserved));
  const Period whole{counts.front().at, std::max(run.elapsed, counts.front().at + 1ms)};
  const Duration possibly_up = total_length(uncovered(whole, down));
  const Duration certainly_up = total_length(uncovered(whole, down_or_unobserved));

  AvailabilityRow row{.name = workload.name,
                      .baseline = count_of(counts.front().ready, "ready pod"),
                      .share = 1.0 * certainly_up / period_length(whole),
                      .unobserved = possibly_up - certainly_up};
  add_gaps(gaps, row, disruptions);
  return row;
}

ApplicationImpact impact_on_application(const FaultRecord& fault, const Run& run,
                                        const Disruptions& disruptions) {
  if (!fault.began) return {};
  const Period affected{*fault.began, std::max(*fault.began, until_recovery(fault, run).to)};

  ApplicationImpact impact;
  impact.errors = std::ranges::upper_bound(disruptions.errors, affected.to) -
                  std::ranges::lower_bound(disruptions.errors, affected.from);

  Duration recovered = affected.from;
  for (const Period gap : disruptions.gaps) {
    if (!periods_overlap(gap, affected)) continue;
    recovered = std::max(recovered, gap.to);
    impact.longest_gap = std::max(impact.longest_gap, period_length(gap));
  }
  for (const Period shortage : disruptions.shortages)
    if (periods_overlap(shortage, affected)) recovered = std::max(recovered, shortage.to);

  const Convergence* wait = wait_after(fault, run);
  if (wait && wait->application.empty()) impact.recovery = recovered - affected.from;
  return impact;
}

Finding failed_recovery(const Convergence& wait, const Run& run) {
  Finding finding{wait.ended,
                  fmt::format("after a wait of {}, {}", short_duration(wait.ended - wait.began),
                              wait.application.front())};
  for (const FaultRecord& fault : run.faults)
    if (wait_after(fault, run) == &wait) finding.witness.push_back(fault_request_line(fault));
  for (const std::string& sentence : wait.application)
    finding.witness.push_back({wait.ended, sentence});
  return finding;
}

// The following checks add to the verdict. Each of them may replace `doubt`, so the report gives
// the last reason for which the property may not hold.

void check_application_waits(const Run& run, Verdict& verdict, std::string& doubt) {
  for (const Convergence& wait : run.convergences) {
    const bool application_down = !wait.application.empty();
    const bool cluster_down = !wait.remaining.empty();
    // Overload is an excuse only while the cluster is down too, and no container keeps ending.
    const bool excused =
        application_down && cluster_down && !wait.crashing && !sign_of_overload(run, wait).empty();
    // After a wait that overload has extended, one success of a probe was enough.
    const bool overloaded = excused || wait.application_was_late;

    if (application_down && !excused && !wait.unasked) {
      ++verdict.checks;
      add_finding(verdict, failed_recovery(wait, run));
    } else if (overloaded || wait.unasked) {
      ++verdict.unchecked;
    } else {
      ++verdict.checks;
    }

    if (overloaded) doubt = "a recovery exceeded its limit while the machines were overloaded";
    if (wait.unasked) doubt = "the callers could not ask every endpoint within limits.recovery";
  }
}

// A rollout is stuck if it makes no progress for the duration of its fault. Returns whether
// overload or another fault may have delayed it in the second half of that time.
bool was_disturbed_at_end(const FaultRecord& fault, const Run& run) {
  const Duration to = fault.ended.value_or(run.elapsed);
  const Duration from = to - fault.duration / 2;
  if (was_overloaded(run, {from, to})) return true;
  return std::ranges::any_of(run.faults, [&](const FaultRecord& other) {
    return &other != &fault && may_be_active(other, from, to);
  });
}

// The old pods of a stuck rollout keep serving, so no wait shows it.
void check_stuck_rollouts(const Run& run, Verdict& verdict, std::string& doubt) {
  for (const FaultRecord& fault : run.faults) {
    if (!fault.counters.contains(stuck_rollout_counter)) continue;
    if (was_disturbed_at_end(fault, run))
      doubt = fault.evidence + ", but overload or another fault may have delayed it";
    else
      add_finding(verdict, {fault.ended, fault.evidence, {fault_request_line(fault)}});
  }
}

bool was_ever_ready(const WorkloadRecord& workload) {
  return std::ranges::any_of(workload.counts,
                             [](const ReadyCount& count) { return count.wanted > 0; });
}

// No wait expects anything of a workload that was never ready, so a fault of it proves nothing.
void check_unready_workloads(const Run& run, Verdict& verdict, std::string& doubt) {
  for (const WorkloadRecord& workload : run.workloads) {
    if (was_ever_ready(workload)) continue;
    verdict.detail += "; " + workload.name + " was never ready";

    // The pods of "Deployment shop/web" have names such as "shop/web-1a2b".
    const std::string prefix = workload.name.substr(workload.name.find(' ') + 1);
    for (const FaultRecord& fault : run.faults)
      if (fault.target == prefix || fault.target.starts_with(prefix + "-"))
        doubt = workload.name + " had a fault, but was never ready";
  }
}

bool lacks_last_wait(const Run& run) {
  if (run.faults.empty() || run.end == RunEnd::running) return false;
  return run.faults.back().began && !wait_after(run.faults.back(), run);
}

bool application_has_worked(const Run& run) {
  const auto has_attempts = [](const ProbeRecord& probe) {
    return !probe.built_in && !probe.results.empty();
  };
  return std::ranges::any_of(run.probes, has_attempts) ||
         std::ranges::any_of(run.workloads, was_ever_ready);
}

}  // namespace

bool has_application(const Run& run) {
  return !run.workloads.empty() || !std::ranges::all_of(run.probes, &ProbeRecord::built_in);
}

Verdict judge_application_recovery(const Run& run) {
  Verdict verdict{property::application_recovers, "The application recovers"};
  verdict.of_application = true;
  std::string doubt;
  check_application_waits(run, verdict, doubt);
  check_stuck_rollouts(run, verdict, doubt);
  verdict = concluded(verdict, count_of(verdict.checks, "wait"), "the run did not wait for it");
  if (verdict.outcome == Outcome::violated || run.convergences.empty()) return verdict;

  check_unready_workloads(run, verdict, doubt);
  if (lacks_last_wait(run)) doubt = "the run did not wait for it after the last fault";
  // The pods of a database may be ready although it refuses all writes.
  if (!run.database.problem.empty())
    doubt = "its database was not checked: " + run.database.problem;
  if (!doubt.empty()) return with_doubt(verdict, doubt);

  if (!application_has_worked(run)) {
    verdict.outcome = Outcome::never_exercised;
    verdict.expected = false;
    verdict.detail = "no pod of it was ever ready";
  }
  return verdict;
}

ApplicationReport measure_application(const Run& run) {
  ApplicationReport report;
  Disruptions disruptions;
  for (const ProbeRecord& probe : run.probes)
    if (!probe.built_in) measure_probe(run, probe, report, disruptions);
  if (report.rows.empty() && !run.workloads.empty())
    report.depths = {"No probe calls the application; only the status of its pods is checked."};

  const StaleStatus stale{times_without_nodes(run), times_without_samples(run)};
  std::vector<AvailabilityRow> workload_rows;
  for (const WorkloadRecord& workload : run.workloads)
    if (!workload.counts.empty())
      workload_rows.push_back(measure_workload(run, workload, stale, disruptions));
  std::ranges::stable_sort(workload_rows, {}, &AvailabilityRow::share);
  workload_rows.resize(std::min(workload_rows.size(), workload_rows_max));
  std::ranges::move(workload_rows, std::back_inserter(report.rows));

  std::ranges::sort(disruptions.errors);
  for (const FaultRecord& fault : run.faults)
    report.faults.push_back(impact_on_application(fault, run, disruptions));
  return report;
}

}  // namespace shoal::chaos
