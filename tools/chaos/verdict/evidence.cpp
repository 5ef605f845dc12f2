#include "tools/chaos/verdict/evidence.hpp"

#include <algorithm>
#include <set>

#include "tools/chaos/verdict/fault_impact.hpp"

namespace shoal::chaos {
namespace {

// A busy machine may begin an attempt or a sample this late.
constexpr Duration lateness_tolerated = 2s;

bool may_be_dead(const Run& run, const std::string& node, const ProbeResult& attempt) {
  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    return may_be_active(fault, attempt.asked - origin_recovers_in, attempt.answered) &&
           fault.node == node && impact_of(fault, run) == Impact::dead;
  });
}

bool attempt_counts(const Run& run, const ProbeResult& attempt) {
  const auto is_dead = [&](const RunNode& node) { return may_be_dead(run, node.name, attempt); };
  return attempt.node.empty() || !may_be_dead(run, attempt.node, attempt) ||
         std::ranges::all_of(run.nodes, is_dead);
}

Moment last_fault_end(const Run& run) {
  Moment last;
  for (const FaultRecord& fault : run.faults)
    if (fault.began) last = std::max<Moment>(last, fault.ended.value_or(*fault.began));
  return last;
}

Period judged_period(const Run& run) {
  const Duration waited = run.convergences.empty() ? 0s : run.convergences.back().ended;
  return {run.baseline.to, std::max(waited, last_fault_end(run).value_or(0s))};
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
  const Moment last = last_fault_end(run);
  if (run.end == RunEnd::running || verdict.outcome != Outcome::held || !last ||
      seen >= *last - slack)
    return verdict;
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
  for (const Period period : periods) sum += period.to - period.from;
  return sum;
}

std::vector<Period> uncovered(Period window, std::vector<Period> periods, Duration tolerated) {
  std::ranges::sort(periods, {}, &Period::from);
  periods.push_back({window.to, window.to});
  std::vector<Period> holes;
  Duration covered = window.from;
  for (const Period period : periods) {
    if (const Duration to = std::min(period.from, window.to); to - covered > tolerated)
      holes.push_back({covered, to});
    covered = std::max(covered, period.to);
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
    std::ranges::copy(uncovered(whole, off, 0s), std::back_inserter(running));
  }
  return uncovered(whole, running, 0s);
}

std::vector<Period> times_without_samples(const Run& run) {
  std::vector<Period> seen;
  for (const Sample& sample : run.samples)
    if (sample.current) seen.push_back({sample.asked, sample.answered});
  // Long runs and large clusters take fewer samples.
  const Duration interval = run.elapsed / std::max<int64_t>(std::ssize(run.samples), 1);
  return uncovered(judged_period(run), seen, lateness_tolerated + std::min<Duration>(interval, 5s));
}

ProbeEvidence evidence_of(const Run& run, const ProbeRecord& probe) {
  ProbeEvidence evidence{judged_period(run), probe.results};
  if (probe.results.empty()) return evidence;
  std::set<std::string> callers;
  for (const ProbeResult& attempt : probe.results)
    if (!attempt.node.empty()) callers.insert(attempt.node);
  for (const auto [from, to] : times_without_nodes(run)) {
    // A file may name any pause and any duration.
    const Duration every = std::max<Duration>({probe.every, (to - from) / 1000, 1ms});
    for (Duration at = from; at < to && evidence.without_nodes < probe_results_max; at += every)
      for (const std::string& node : callers) {
        evidence.attempts.push_back({at, std::min(at + every, to), false, node, "no node runs"});
        ++evidence.without_nodes;
      }
  }
  std::vector<Period> seen;
  for (const ProbeResult& attempt : evidence.attempts) {
    evidence.counts.push_back(attempt_counts(run, attempt));
    if (evidence.counts.back()) seen.push_back({attempt.asked, attempt.answered});
  }
  if (run.end == RunEnd::running) return evidence;  // the logs of the callers may still arrive
  const Duration tolerated =
      std::min(probe.every + lateness_tolerated, probe.gap_max.value_or(Duration::max()));
  evidence.blind = uncovered(evidence.period, seen, tolerated);
  evidence.missed = total_length(evidence.blind) / std::max<Duration>(probe.every, 1ms) *
                    std::max<size_t>(callers.size(), 1);
  return evidence;
}

}  // namespace shoal::chaos
