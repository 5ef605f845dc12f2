// Judges and measures the user's application: its probes and its workloads.

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t workload_rows_max = 12;

struct Disruptions {
  std::vector<Period> gaps;       // a probe kept failing, or a workload had no ready pod
  std::vector<Period> shortages;  // a workload had too few ready pods, or a probe was blind
  std::vector<Duration> errors;   // when attempts failed
};

void add_gaps(const std::vector<Period>& gaps, AvailabilityRow& row, Disruptions& all) {
  for (const Period gap : gaps) row.longest_gap = std::max(row.longest_gap, gap.to - gap.from);
  all.gaps.insert(all.gaps.end(), gaps.begin(), gaps.end());
}

void measure_probe(const Run& run, const ProbeRecord& probe, ApplicationReport& report,
                   Disruptions& all) {
  uint64_t attempts = 0, failed = 0, early = 0;
  std::vector<Duration> latencies;
  const ProbeEvidence evidence = evidence_of(run, probe);
  for (size_t i = 0; i < evidence.attempts.size(); ++i) {
    const ProbeResult& attempt = evidence.attempts[i];
    if (attempt.asked < run.baseline.to) {
      ++early;
      if (attempt.ok) latencies.push_back(attempt.answered - attempt.asked);
    }
    if (evidence.counts[i]) {
      ++attempts;
      failed += !attempt.ok;
      if (!attempt.ok) all.errors.push_back(attempt.answered);
    }
  }
  if (attempts == 0) return;
  AvailabilityRow row{probe.name, fmt::format("{} of {} ok", latencies.size(), early),
                      1.0 * (attempts - failed) / (attempts + evidence.missed)};
  row.unobserved = total_length(evidence.blind);
  if (!probe.depth.empty())
    report.depths.push_back(fmt::format("The probe '{}' checks {}.", probe.name, probe.depth));
  std::ranges::copy(evidence.blind, std::back_inserter(all.shortages));
  std::ranges::sort(latencies);
  if (!latencies.empty()) {
    const Duration median = latencies[latencies.size() / 2];  // callers measure in steps of 10 ms
    row.baseline += median > 0s ? ", " + short_duration(median) : ", under 10 ms";
  }
  add_gaps(probe_gaps(evidence), row, all);
  report.rows.push_back(std::move(row));
  report.attempts += attempts;
  report.failed_attempts += failed;
}

// The status of pods is stale while all nodes are `off`, and while the run is `blind`.
AvailabilityRow measure_workload(const Run& run, const WorkloadRecord& workload,
                                 const std::vector<Period>& off, const std::vector<Period>& blind,
                                 Disruptions& all) {
  const auto& counts = workload.counts;
  AvailabilityRow row{workload.name, count_of(counts.front().ready, "ready pod")};
  const Period whole{counts.front().at, std::max(run.elapsed, counts.front().at + 1ms)};
  std::vector<Period> gaps = off, down = off;
  for (size_t i = 0; i < counts.size(); ++i) {
    const Period period{counts[i].at, i + 1 < counts.size() ? counts[i + 1].at : run.elapsed};
    if (counts[i].ready == 0) down.push_back(period);
    if (counts[i].ready < counts[i].wanted)
      (counts[i].ready ? all.shortages : gaps).push_back(period);
  }
  const Duration not_down = total_length(uncovered(whole, down, 0s));
  std::ranges::copy(blind, std::back_inserter(down));
  const Duration up = total_length(uncovered(whole, down, 0s));
  row.share = 1.0 * up / (whole.to - whole.from);
  row.unobserved = not_down - up;
  add_gaps(gaps, row, all);
  return row;
}

ApplicationImpact impact_on_application(const FaultRecord& fault, const Run& run,
                                        const Disruptions& all) {
  if (!fault.began) return {};
  const Duration from = *fault.began, to = std::max(from, until_recovery(fault, run).to);
  ApplicationImpact impact;
  impact.errors =
      std::ranges::upper_bound(all.errors, to) - std::ranges::lower_bound(all.errors, from);
  Duration last = from;
  for (const auto* periods : {&all.gaps, &all.shortages})
    for (const Period period : *periods) {
      if (period.to < from || period.from > to) continue;
      last = std::max(last, period.to);
      if (periods == &all.gaps)
        impact.longest_gap = std::max(impact.longest_gap, period.to - period.from);
    }
  if (const Convergence* wait = wait_after(fault, run); wait && wait->application.empty())
    impact.recovery = last - from;
  return impact;
}

Finding failed_recovery(const Convergence& wait, const Run& run) {
  Finding finding{wait.ended,
                  fmt::format("after a wait of {}, {}", short_duration(wait.ended - wait.began),
                              wait.application.front())};
  for (const FaultRecord& fault : run.faults)
    if (wait_after(fault, run) == &wait)
      finding.witness.push_back({fault.requested, "fault: " + fault_label(fault)});
  for (const std::string& sentence : wait.application)
    finding.witness.push_back({wait.ended, sentence});
  return finding;
}

// Looks at the second half of the last time limit of the fault.
bool was_disturbed_at_end(const FaultRecord& fault, const Run& run) {
  const Duration to = fault.ended.value_or(run.elapsed), from = to - fault.duration / 2;
  return was_overloaded(run, {from, to}) ||
         std::ranges::any_of(run.faults, [&](const FaultRecord& other) {
           return &other != &fault && may_be_active(other, from, to);
         });
}

}  // namespace

bool has_application(const Run& run) {
  return !run.workloads.empty() || !std::ranges::all_of(run.probes, &ProbeRecord::built_in);
}

Verdict judge_application_recovery(const Run& run) {
  Verdict verdict{property::application_recovers, "The application recovers"};
  verdict.of_application = true;
  std::string doubt;
  for (const Convergence& wait : run.convergences) {
    // Overload is an excuse only while the cluster is down too, and no container keeps ending.
    const bool excused = !wait.application.empty() && !wait.remaining.empty() && !wait.crashing &&
                         !sign_of_overload(run, wait).empty();
    // After a wait that overload has extended, one success of a probe was enough.
    const bool overloaded = excused || wait.application_was_late;
    const bool failed = !wait.application.empty() && !excused && !wait.unasked;
    ++(!failed && (overloaded || wait.unasked) ? verdict.unchecked : verdict.checks);
    if (failed) add_finding(verdict, failed_recovery(wait, run));
    if (overloaded) doubt = "a recovery exceeded its limit while the machines were overloaded";
    if (wait.unasked) doubt = "the callers could not ask every endpoint within limits.recovery";
  }
  // The old pods of a stuck rollout keep serving, so no wait shows it.
  for (const FaultRecord& fault : run.faults) {
    if (!fault.counters.contains(stuck_rollout_counter)) continue;
    if (was_disturbed_at_end(fault, run))
      doubt = fault.evidence + ", but overload or another fault may have delayed it";
    else
      add_finding(
          verdict,
          {fault.ended, fault.evidence, {{fault.requested, "fault: " + fault_label(fault)}}});
  }
  verdict = concluded(verdict, count_of(verdict.checks, "wait"), "the run did not wait for it");
  if (verdict.outcome == Outcome::violated || run.convergences.empty()) return verdict;
  bool has_worked = std::ranges::any_of(run.probes, [](const ProbeRecord& probe) {
    return !probe.built_in && !probe.results.empty();
  });
  for (const WorkloadRecord& workload : run.workloads) {
    if (std::ranges::any_of(workload.counts, &ReadyCount::wanted)) {
      has_worked = true;
      continue;
    }
    verdict.detail += "; " + workload.name + " was never ready";
    // The names of pods begin with that of their workload.
    const std::string prefix = workload.name.substr(workload.name.find(' ') + 1);
    for (const FaultRecord& fault : run.faults)
      if (fault.target == prefix || fault.target.starts_with(prefix + "-"))
        doubt = workload.name + " had a fault, but was never ready";
  }
  if (!run.faults.empty() && run.end != RunEnd::running && run.faults.back().began &&
      !wait_after(run.faults.back(), run))
    doubt = "the run did not wait for it after the last fault";
  // Its pods may be ready although the database refuses all writes.
  if (!run.database.problem.empty())
    doubt = "its database was not checked: " + run.database.problem;
  if (!has_worked && doubt.empty()) {
    verdict.outcome = Outcome::never_exercised;
    verdict.expected = false;
    verdict.detail = "no pod of it was ever ready";
  }
  return with_doubt(verdict, doubt);
}

ApplicationReport measure_application(const Run& run) {
  ApplicationReport report;
  Disruptions all;
  for (const ProbeRecord& probe : run.probes)
    if (!probe.built_in) measure_probe(run, probe, report, all);
  if (report.rows.empty() && !run.workloads.empty())
    report.depths = {"No probe calls the application; only the status of its pods is checked."};
  std::vector<AvailabilityRow> rows;
  const auto off = times_without_nodes(run), blind = times_without_samples(run);
  for (const WorkloadRecord& workload : run.workloads)
    if (!workload.counts.empty()) rows.push_back(measure_workload(run, workload, off, blind, all));
  std::ranges::stable_sort(rows, {}, &AvailabilityRow::share);
  rows.resize(std::min(rows.size(), workload_rows_max));
  report.rows.insert(report.rows.end(), rows.begin(), rows.end());
  std::ranges::sort(all.errors);
  for (const FaultRecord& fault : run.faults)
    report.faults.push_back(impact_on_application(fault, run, all));
  return report;
}

}  // namespace shoal::chaos
