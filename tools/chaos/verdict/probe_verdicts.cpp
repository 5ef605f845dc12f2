// Judges the workload's own probe of its Service, and the probes of the user.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

// Endpoints and the rules of each node get this long to follow a fault's beginning or end.
constexpr Duration service_settles_in = 5s;
constexpr Duration service_outage_max = 5s;
// The witness of an outage also shows the faults that ended this long before it.
constexpr Duration outage_cause_lag = 1s;
// A failed attempt that took this long may have been a timeout.
constexpr Duration like_timeout = 900ms;

using Attempts = std::vector<const ProbeResult*>;

// Consecutive failed attempts from one origin.
struct ProbeOutage {
  const ProbeResult* first = nullptr;
  const ProbeResult* last = nullptr;
  Duration ended{0};  // when `last` failed, or when the next attempt succeeded if that was earlier
  Duration length() const { return ended - first->asked; }
};

Duration attempt_latency(const ProbeResult* attempt) {
  return attempt->answered - attempt->asked;
}

bool tolerates_failures(const ProbeRecord& probe) {
  return probe.gap_max || probe.success_min;
}

// Such a probe must always succeed.
bool has_no_limits(const ProbeRecord& probe) {
  return !tolerates_failures(probe) && !probe.latency_max;
}

// Finds the outages of each origin. An attempt that does not count ends an outage.
std::vector<ProbeOutage> outages_of(const std::vector<ProbeResult>& results, auto&& counts) {
  Attempts attempts;
  for (const ProbeResult& result : results) attempts.push_back(&result);
  std::ranges::stable_sort(attempts, {},
                           [](const ProbeResult* r) { return std::tie(r->node, r->asked); });

  std::vector<ProbeOutage> outages;
  const ProbeResult* previous = nullptr;
  for (const ProbeResult* attempt : attempts) {
    // Whether the previous attempt of the same origin belongs to an outage.
    const bool open =
        !outages.empty() && outages.back().last == previous && previous->node == attempt->node;
    previous = attempt;
    // Attempts may overlap, so a success can arrive before an earlier attempt times out.
    if (attempt->ok && open)
      outages.back().ended = std::min(outages.back().ended, attempt->answered);
    if (attempt->ok || !counts(*attempt)) continue;

    if (!open) outages.push_back({attempt});
    outages.back().last = attempt;
    outages.back().ended = attempt->answered;
  }
  std::ranges::stable_sort(outages, {}, [](const ProbeOutage& o) { return o.first->asked; });
  return outages;
}

std::vector<ProbeOutage> outages_of(const ProbeEvidence& evidence) {
  return outages_of(evidence.attempts, [&](const ProbeResult& attempt) -> bool {
    const size_t index = &attempt - evidence.attempts.data();
    return evidence.counts[index];
  });
}

WitnessLine attempt_line(const ProbeResult& attempt) {
  std::string text = "the attempt";
  if (!attempt.node.empty()) text += " from " + attempt.node;
  text += attempt.ok ? " succeeds" : " fails";
  text += " after " + short_duration(attempt_latency(&attempt));
  if (!attempt.error.empty()) text += ": " + attempt.error;
  return {attempt.asked, text};
}

Finding finding_of(const ProbeOutage& outage, const Run& run, const std::string& limit) {
  Finding finding{outage.first->asked, fmt::format("all attempts failed for {}{}",
                                                   short_duration(outage.length()), limit)};
  finding.witness =
      active_fault_lines(run, outage.first->asked - outage_cause_lag, outage.first->answered);
  finding.witness.push_back(attempt_line(*outage.first));
  if (outage.last != outage.first) finding.witness.push_back(attempt_line(*outage.last));
  return finding;
}

// Tells when the workload's Service had to answer: after it has had a ready endpoint on a healthy
// node for service_settles_in, in a calm cluster in which the health of no node changed.
class ServiceExpectations {
 public:
  ServiceExpectations(const Run& run, const std::vector<ClusterSample>& samples) : run_(run) {
    Duration settling_since{0};
    const ClusterSample* previous = nullptr;
    for (const ClusterSample& cluster : samples) {
      const bool served = std::ranges::any_of(cluster.nodes, [](const NodeSample& node) {
        return node.serves && node.health == Health::healthy;
      });
      const bool steady = previous && std::ranges::equal(cluster.nodes, previous->nodes, {},
                                                         &NodeSample::health, &NodeSample::health);
      if (!steady || !cluster.calm || !served) settling_since = cluster.now;
      states_.push_back({cluster.now, cluster.now - settling_since >= service_settles_in});
      previous = &cluster;
    }
  }

  // The first sample after the answer decides, unless the origin has had a fault of its own.
  bool must_succeed(const ProbeResult& attempt) const {
    const auto next = std::ranges::lower_bound(states_, attempt.answered, {}, &State::at);
    if (next == states_.end() || !next->settled) return false;
    return !node_had_fault(run_, attempt.node, attempt.asked - origin_recovers_in,
                           attempt.answered);
  }

  // Returns whether the period is long enough, and late enough, to hide a violation.
  bool may_hide_outage(Period unobserved) const {
    if (period_length(unobserved) < service_outage_max) return false;
    const Duration from = unobserved.to - service_outage_max;
    return must_succeed({.asked = from, .answered = from}) &&
           must_succeed({.asked = from, .answered = unobserved.to});
  }

 private:
  struct State {
    Duration at{0};
    bool settled = false;
  };
  const Run& run_;
  std::vector<State> states_;  // one for each sample, in order
};

void check_latency(const ProbeRecord& probe, Attempts good, Verdict& verdict) {
  const size_t slow = std::ranges::count_if(good, [&](const ProbeResult* attempt) {
    return attempt_latency(attempt) >= *probe.latency_max;
  });
  if (slow == 0) return;
  const double fast_share = static_cast<double>(good.size() - slow) / good.size();
  if (fast_share >= probe.latency_share) return;

  const ProbeResult* slowest = *std::ranges::max_element(good, {}, attempt_latency);
  add_finding(verdict,
              {slowest->asked,
               fmt::format("{} of {} successful attempts took {} or longer", grouped_digits(slow),
                           grouped_digits(good.size()), short_duration(*probe.latency_max)),
               {attempt_line(*slowest)}});
}

// A slow machine explains long gaps and timeouts, but no error of a probe that allows none. Nor
// does it explain a limit that was exceeded while no node ran.
bool depends_on_speed(const Run& run, const ProbeRecord& probe, const ProbeEvidence& evidence) {
  if (evidence.assumed_failures > 0) {
    for (const Period outage : times_without_nodes(run))
      if (probe.gap_max && period_length(outage) >= *probe.gap_max) return false;
    const double best_share = 1 - 1.0 * evidence.assumed_failures / evidence.attempts.size();
    if (probe.success_min && best_share < *probe.success_min) return false;
    if (has_no_limits(probe)) return false;
  }
  if (!has_no_limits(probe)) return true;

  return std::ranges::all_of(probe.results, [&](const ProbeResult& attempt) {
    return attempt.ok || attempt_latency(&attempt) >= like_timeout;
  });
}

std::string blindness_text(Period blind) {
  return fmt::format("no attempt was observed for {}, from {} on",
                     short_duration(blind.to - blind.from), seconds_text(blind.from));
}

// Returns a doubt if the probe would have exceeded a limit, had all missing attempts failed or been
// slow. `good` has the successful ones of the `counted` attempts.
std::string doubt_about_probe(const ProbeRecord& probe, const ProbeEvidence& evidence,
                              const Attempts& good, uint64_t counted) {
  // The failures that no condition judges.
  const uint64_t failed = tolerates_failures(probe) ? 0 : counted - good.size();
  const double fast = std::ranges::count_if(good, [&](const ProbeResult* attempt) {
    return attempt->answered - attempt->asked < probe.latency_max;
  });
  const bool may_be_slow =
      probe.latency_max && fast < probe.latency_share * (good.size() + failed + evidence.missed);
  if (may_be_slow && failed > 0)
    return count_of(failed, "attempt") + " failed, and so have no latency; add errors< or gap<";
  if (evidence.unobserved.empty()) return "";

  const bool may_fail_too_often =
      good.size() < probe.success_min.value_or(0) * (counted + evidence.missed);
  if (may_be_slow || may_fail_too_often || has_no_limits(probe))
    return blindness_text(evidence.unobserved.front());
  if (!probe.gap_max) return "";

  std::vector<Period> successes;
  for (const ProbeResult* attempt : good) successes.push_back({attempt->asked, attempt->answered});
  for (const Period gap : uncovered(evidence.period, successes, *probe.gap_max))
    for (const Period blind : evidence.unobserved)
      if (gap.from < blind.to && blind.from < gap.to) return blindness_text(blind);
  return "";
}

// The length of an outage that has not ended is unknown. One failed attempt may be a busy machine.
std::string doubt_about_last_gap(const std::vector<ProbeOutage>& outages, const Attempts& good) {
  std::map<std::string, Duration> succeeded;  // last, by origin; the empty name stands for any
  for (const ProbeResult* attempt : good)
    for (const std::string& origin : {attempt->node, std::string()})
      succeeded[origin] = std::max(succeeded[origin], attempt->asked);
  for (const ProbeOutage& outage : outages)
    if (outage.first != outage.last && succeeded[outage.last->node] < outage.last->asked)
      return fmt::format("it had been failing for {} when the run ended: {}",
                         short_duration(outage.length()), outage.last->error);
  return "";
}

// Returns the length of the longest outage.
Duration check_outages(const Run& run, const ProbeRecord& probe,
                       const std::vector<ProbeOutage>& outages, Verdict& verdict) {
  Duration longest{0};
  for (const ProbeOutage& outage : outages) {
    longest = std::max(longest, outage.length());
    if (has_no_limits(probe))
      add_finding(verdict, finding_of(outage, run, ""));
    else if (probe.gap_max && outage.length() >= *probe.gap_max)
      add_finding(verdict,
                  finding_of(outage, run, "; the limit is " + short_duration(*probe.gap_max)));
  }
  return longest;
}

}  // namespace

std::vector<Period> probe_gaps(const ProbeEvidence& evidence) {
  std::vector<Period> gaps;
  for (const ProbeOutage& outage : outages_of(evidence))
    gaps.push_back({outage.first->asked, outage.ended});
  return gaps;
}

Verdict judge_services(const Run& run, const std::vector<ClusterSample>& samples) {
  Verdict verdict{property::services_answer, "Services answer"};
  const ServiceExpectations expectations(run, samples);
  const auto must_succeed = [&](const ProbeResult& attempt) {
    return expectations.must_succeed(attempt);
  };

  uint64_t excused = 0;
  Moment succeeded;
  std::string doubt;
  for (const ProbeRecord& probe : run.probes) {
    if (!probe.built_in) continue;
    for (const ProbeResult& attempt : probe.results) {
      if (attempt.ok || must_succeed(attempt))
        ++verdict.checks;
      else
        ++excused;
      if (attempt.ok) succeeded = std::max<Moment>(succeeded, attempt.answered);
    }

    for (const Period unobserved : evidence_of(run, probe).unobserved)
      if (expectations.may_hide_outage(unobserved)) doubt = blindness_text(unobserved);

    // A single slow attempt is no outage.
    for (const ProbeOutage& outage : outages_of(probe.results, must_succeed))
      if (outage.length() >= service_outage_max && outage.first != outage.last)
        add_finding(verdict, finding_of(outage, run, ", although the Service had ready endpoints"));
  }

  std::string detail = count_of(verdict.checks, "request");
  if (excused) detail += fmt::format("; {} more failed during faults", grouped_digits(excused));
  verdict = with_doubt(concluded(verdict, detail, "no request to the Service was observed"), doubt);
  return if_seen_after_faults(verdict, run, succeeded, "no request succeeded");
}

Verdict judge_probe(const Run& run, const ProbeRecord& probe, size_t number) {
  Verdict verdict{fmt::format("probe-{}", number), "Probe " + probe.name};
  verdict.of_application = true;
  const ProbeEvidence evidence = evidence_of(run, probe);
  Attempts good;  // the successful attempts that count
  for (size_t i = 0; i < evidence.attempts.size(); ++i) {
    count_record(verdict, evidence.counts[i]);
    if (evidence.counts[i] && evidence.attempts[i].ok) good.push_back(&evidence.attempts[i]);
  }

  const auto outages = outages_of(evidence);
  const Duration longest = check_outages(run, probe, outages, verdict);

  // Shares may still improve while the run goes on.
  const bool has_ended = run.end != RunEnd::running;
  const double share = verdict.checks ? static_cast<double>(good.size()) / verdict.checks : 1;
  const bool never_worked = good.empty() && verdict.violations == 0;
  const bool fails_too_often = share < probe.success_min.value_or(0) || never_worked;
  if (has_ended && !outages.empty() && fails_too_often) {
    const ProbeResult& first = *outages.front().first;
    const std::string summary =
        fmt::format("only {} of {} attempts succeeded", grouped_digits(good.size()),
                    grouped_digits(verdict.checks));
    add_finding(verdict, {first.asked, summary, {attempt_line(first)}});
  }
  if (probe.latency_max && (has_ended || probe.latency_share >= 1))
    check_latency(probe, good, verdict);

  verdict = concluded(
      verdict,
      fmt::format("{}, {:.2f}% succeeded, {}", count_of(verdict.checks, "attempt"), 100 * share,
                  outages.empty() ? "no gap" : "longest gap " + short_duration(longest)),
      "it made no attempt");
  if (verdict.outcome == Outcome::held && has_ended) {
    if (probe.gap_max) verdict = with_doubt(verdict, doubt_about_last_gap(outages, good));
    return with_doubt(verdict, doubt_about_probe(probe, evidence, good, verdict.checks));
  }
  return depends_on_speed(run, probe, evidence) ? unless_overloaded(verdict, run) : verdict;
}

}  // namespace shoal::chaos
