#include "tools/chaos/verdict/evidence.hpp"

#include <algorithm>
#include <set>

#include "tools/chaos/verdict/fault_impact.hpp"

namespace shoal::chaos {
namespace {

// A busy machine may begin an attempt or a sample this late.
constexpr Duration lateness_tolerated = 2s;
// A longer average interval between samples does not excuse longer times without one.
constexpr Duration sample_interval_tolerated = 5s;
// For each caller and each time without nodes. A file may name any pause and any duration.
constexpr int assumed_attempts_max = 1000;

bool may_be_dead(const Run& run, const std::string& node, const ProbeResult& attempt) {
  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    return may_be_active(fault, attempt.asked - origin_recovers_in, attempt.answered) &&
           fault.node == node && impact_of(fault, run) == Impact::dead;
  });
}

bool attempt_counts(const Run& run, const ProbeResult& attempt) {
  if (attempt.node.empty() || !may_be_dead(run, attempt.node, attempt)) return true;
  return std::ranges::all_of(
      run.nodes, [&](const RunNode& node) { return may_be_dead(run, node.name, attempt); });
}

Moment last_fault_end(const Run& run) {
  Moment last;
  for (const FaultRecord& fault : run.faults)
    if (fault.began) last = std::max<Moment>(last, fault.ended.value_or(*fault.began));
  return last;
}

// From the end of the baseline to the end of the last wait for recovery or of the last fault.
Period judged_period(const Run& run) {
  const Duration waited = run.convergences.empty() ? 0s : run.convergences.back().ended;
  return {run.baseline.to, std::max(waited, last_fault_end(run).value_or(0s))};
}

// No pod can serve while no node runs, so the attempts that the callers could not make then count
// as failed.
void assume_failures(const Run& run, const ProbeRecord& probe, const std::set<std::string>& callers,
                     ProbeEvidence& evidence) {
  for (const Period outage : times_without_nodes(run)) {
    const Duration every =
        std::max<Duration>({probe.every, period_length(outage) / assumed_attempts_max, 1ms});
    for (Duration at = outage.from; at < outage.to; at += every) {
      if (evidence.assumed_failures >= probe_results_max) return;
      for (const std::string& node : callers) {
        evidence.attempts.push_back({.asked = at,
                                     .answered = std::min(at + every, outage.to),
                                     .ok = false,
                                     .node = node,
                                     .error = "no node runs"});
        ++evidence.assumed_failures;
      }
    }
  }
}

}  // namespace

Verdict with_doubt(Verdict verdict, std::string doubt) {
  if (doubt.empty() || verdict.outcome == Outcome::violated) return verdict;
  verdict.outcome = Outcome::inconclusive;
  verdict.detail = std::move(doubt);
  return verdict;
}

Verdict if_seen_after_faults(Verdict verdict, const Run& run, Moment seen, std::string_view missing,
                             Duration slack) {
  if (run.end == RunEnd::running || verdict.outcome != Outcome::held) return verdict;

  const Moment faults_ended = last_fault_end(run);
  if (!faults_ended || seen >= *faults_ended - slack) return verdict;
  return with_doubt(std::move(verdict), std::string(missing) + " after the last fault");
}

Verdict if_sampled_after_faults(Verdict verdict, const Run& run) {
  Moment seen;
  for (const Sample& sample : run.samples)
    if (sample.current && std::ranges::all_of(sample.nodes, &NodeState::responds))
      seen = sample.asked;
  return if_seen_after_faults(std::move(verdict), run, seen, "not every node was observed");
}

Duration total_length(const std::vector<Period>& periods) {
  Duration sum{0};
  for (const Period period : periods) sum += period_length(period);
  return sum;
}

std::vector<Period> uncovered(Period window, std::vector<Period> periods, Duration tolerated) {
  std::ranges::sort(periods, {}, &Period::from);
  periods.push_back({window.to, window.to});  // ends the last hole

  std::vector<Period> holes;
  Duration covered_until = window.from;
  for (const Period period : periods) {
    const Period hole{covered_until, std::min(period.from, window.to)};
    if (period_length(hole) > tolerated) holes.push_back(hole);
    covered_until = std::max(covered_until, period.to);
  }
  return holes;
}

std::vector<Period> times_without_nodes(const Run& run) {
  const Period whole{0s, run.elapsed};
  std::vector<Period> running;
  for (const RunNode& node : run.nodes) {
    std::vector<Period> off;
    for (const FaultRecord& fault : run.faults)
      if (fault.node == node.name && stops_pods(fault) && fault.had_effect && fault.began)
        off.push_back({*fault.began, std::max(*fault.began, certainly_active_until(fault))});
    if (off.empty()) return {};
    std::ranges::copy(uncovered(whole, off), std::back_inserter(running));
  }
  return uncovered(whole, running);
}

std::vector<Period> times_without_samples(const Run& run) {
  std::vector<Period> seen;
  for (const Sample& sample : run.samples)
    if (sample.current) seen.push_back({sample.asked, sample.answered});

  // Long runs and large clusters take fewer samples.
  const Duration interval = run.elapsed / std::max<int64_t>(std::ssize(run.samples), 1);
  const Duration tolerated = lateness_tolerated + std::min(interval, sample_interval_tolerated);
  return uncovered(judged_period(run), seen, tolerated);
}

ProbeEvidence evidence_of(const Run& run, const ProbeRecord& probe) {
  ProbeEvidence evidence{.period = judged_period(run), .attempts = probe.results};
  if (probe.results.empty()) return evidence;

  std::set<std::string> callers;
  for (const ProbeResult& attempt : probe.results)
    if (!attempt.node.empty()) callers.insert(attempt.node);
  assume_failures(run, probe, callers, evidence);

  std::vector<Period> observed;
  for (const ProbeResult& attempt : evidence.attempts) {
    const bool counts = attempt_counts(run, attempt);
    evidence.counts.push_back(counts);
    if (counts) observed.push_back({attempt.asked, attempt.answered});
  }
  if (run.end == RunEnd::running) return evidence;  // the logs of the callers may still arrive

  const Duration tolerated =
      std::min(probe.every + lateness_tolerated, probe.gap_max.value_or(Duration::max()));
  evidence.unobserved = uncovered(evidence.period, observed, tolerated);

  const int64_t missed_by_each =
      total_length(evidence.unobserved) / std::max<Duration>(probe.every, 1ms);
  evidence.missed = missed_by_each * std::max<size_t>(callers.size(), 1);
  return evidence;
}

}  // namespace shoal::chaos
