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

using Attempts = std::vector<const ProbeResult*>;

// Consecutive failed attempts from one origin.
struct ProbeOutage {
  const ProbeResult* first = nullptr;
  const ProbeResult* last = nullptr;
  Duration ended{0};
  Duration length() const { return ended - first->asked; }
};

// Finds the outages of each origin. An attempt that does not count ends an outage.
std::vector<ProbeOutage> outages_of(const std::vector<ProbeResult>& results, auto&& counts) {
  Attempts attempts;
  for (const ProbeResult& result : results) attempts.push_back(&result);
  std::ranges::stable_sort(attempts, {},
                           [](const ProbeResult* r) { return std::tie(r->node, r->asked); });
  std::vector<ProbeOutage> outages;
  const ProbeResult* previous = nullptr;
  for (const ProbeResult* attempt : attempts) {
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
    return evidence.counts[&attempt - evidence.attempts.data()];
  });
}

WitnessLine attempt_line(const ProbeResult& attempt) {
  return {attempt.asked,
          fmt::format("the attempt{}{} {} after {}{}{}", attempt.node.empty() ? "" : " from ",
                      attempt.node, attempt.ok ? "succeeds" : "fails",
                      short_duration(attempt.answered - attempt.asked),
                      attempt.error.empty() ? "" : ": ", attempt.error)};
}

Finding finding_of(const ProbeOutage& outage, const Run& run, const std::string& limit) {
  Finding finding{outage.first->asked, fmt::format("all attempts failed for {}{}",
                                                   short_duration(outage.length()), limit)};
  for (const FaultRecord& fault : run.faults)
    if (may_be_active(fault, outage.first->asked - 1s, outage.first->answered))
      finding.witness.push_back(
          {fault.began.value_or(fault.requested), "fault: " + fault_label(fault)});
  finding.witness.push_back(attempt_line(*outage.first));
  if (outage.last != outage.first) finding.witness.push_back(attempt_line(*outage.last));
  return finding;
}

// Returns the times of the samples, and whether the Service had to answer at each.
std::vector<std::pair<Duration, bool>> service_expectations(
    const std::vector<AnnotatedSample>& samples) {
  std::vector<std::pair<Duration, bool>> expectations;
  Duration since{0};
  const ClusterSample* previous = nullptr;
  for (const auto& [sample, cluster] : samples) {
    const bool served = std::ranges::any_of(cluster.nodes, [](const NodeSample& node) {
      return node.serves && node.health == Health::healthy;
    });
    const bool steady = previous && std::ranges::equal(cluster.nodes, previous->nodes, {},
                                                       &NodeSample::health, &NodeSample::health);
    if (!steady || !cluster.calm || !served) since = cluster.now;
    previous = &cluster;
    expectations.emplace_back(cluster.now, cluster.now - since >= service_settles_in);
  }
  return expectations;
}

void check_latency(const ProbeRecord& probe, Attempts good, Verdict& verdict) {
  const auto took = [](const ProbeResult* attempt) { return attempt->answered - attempt->asked; };
  const size_t slow = std::ranges::count_if(
      good, [&](const ProbeResult* attempt) { return took(attempt) >= *probe.latency_max; });
  if (!slow || static_cast<double>(good.size() - slow) / good.size() >= probe.latency_share) return;
  const ProbeResult* slowest = *std::ranges::max_element(good, {}, took);
  add_finding(verdict,
              {slowest->asked,
               fmt::format("{} of {} successful attempts took {} or longer", grouped_digits(slow),
                           grouped_digits(good.size()), short_duration(*probe.latency_max)),
               {attempt_line(*slowest)}});
}

// A slow machine explains long gaps and timeouts, but no error of a probe that allows none. Nor
// does it explain a limit that was exceeded while no node ran.
bool depends_on_speed(const Run& run, const ProbeRecord& probe, const ProbeEvidence& evidence) {
  constexpr Duration like_timeout = 900ms;
  if (evidence.without_nodes > 0) {
    for (const auto [from, to] : times_without_nodes(run))
      if (probe.gap_max && to - from >= *probe.gap_max) return false;
    if (1 - 1.0 * evidence.without_nodes / evidence.attempts.size() < probe.success_min)
      return false;
  }
  return probe.gap_max || probe.success_min || probe.latency_max ||
         (evidence.without_nodes == 0 &&
          std::ranges::all_of(probe.results, [&](const ProbeResult& attempt) {
            return attempt.ok || attempt.answered - attempt.asked >= like_timeout;
          }));
}

std::string blindness_text(Period blind) {
  return fmt::format("no attempt was observed for {}, from {} on",
                     short_duration(blind.to - blind.from), seconds_text(blind.from));
}

// Returns a doubt if the probe would have exceeded a limit, had all missing attempts failed or been
// slow. `good` has the successful ones of the `counted` attempts.
std::string doubt_about_probe(const ProbeRecord& probe, const ProbeEvidence& evidence,
                              const Attempts& good, uint64_t counted) {
  const bool tolerant = probe.gap_max || probe.success_min;
  const uint64_t failed = tolerant ? 0 : counted - good.size();  // no condition judges these
  const double fast = std::ranges::count_if(good, [&](const ProbeResult* attempt) {
    return attempt->answered - attempt->asked < probe.latency_max;
  });
  const bool may_be_slow =
      probe.latency_max && fast < probe.latency_share * (good.size() + failed + evidence.missed);
  if (may_be_slow && failed > 0)
    return count_of(failed, "attempt") + " failed, and so have no latency; add errors< or gap<";
  if (evidence.blind.empty()) return "";
  if (may_be_slow || (!tolerant && !probe.latency_max) ||
      good.size() < probe.success_min.value_or(0) * (counted + evidence.missed))
    return blindness_text(evidence.blind.front());
  if (!probe.gap_max) return "";
  std::vector<Period> successes;
  for (const ProbeResult* attempt : good) successes.push_back({attempt->asked, attempt->answered});
  for (const Period gap : uncovered(evidence.period, successes, *probe.gap_max))
    for (const Period blind : evidence.blind)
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

}  // namespace

std::vector<Period> probe_gaps(const ProbeEvidence& evidence) {
  std::vector<Period> gaps;
  for (const ProbeOutage& outage : outages_of(evidence))
    gaps.push_back({outage.first->asked, outage.ended});
  return gaps;
}

Verdict judge_services(const Run& run, const std::vector<AnnotatedSample>& samples) {
  Verdict verdict{property::services_answer, "Services answer"};
  const auto expectations = service_expectations(samples);
  const auto must_succeed = [&](const ProbeResult& attempt) {
    const auto next = std::ranges::lower_bound(expectations, std::pair(attempt.answered, false));
    return next != expectations.end() && next->second &&
           !node_had_fault(run, attempt.node, attempt.asked - origin_recovers_in, attempt.answered);
  };
  uint64_t excused = 0;
  Moment succeeded;
  std::string doubt;
  for (const ProbeRecord& probe : run.probes) {
    if (!probe.built_in) continue;
    for (const ProbeResult& attempt : probe.results) {
      ++(attempt.ok || must_succeed(attempt) ? verdict.checks : excused);
      if (attempt.ok) succeeded = std::max<Moment>(succeeded, attempt.answered);
    }
    for (const auto [from, to] : evidence_of(run, probe).blind)
      if (to - from >= service_outage_max && must_succeed({to - service_outage_max, to}) &&
          must_succeed({to - service_outage_max, to - service_outage_max}))
        doubt = blindness_text({from, to});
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
  Attempts good;
  for (size_t i = 0; i < evidence.attempts.size(); ++i) {
    ++(evidence.counts[i] ? verdict.checks : verdict.unchecked);
    if (evidence.counts[i] && evidence.attempts[i].ok) good.push_back(&evidence.attempts[i]);
  }
  const auto outages = outages_of(evidence);
  const bool tolerant = probe.gap_max || probe.success_min;
  Duration longest{0};
  for (const ProbeOutage& outage : outages) {
    longest = std::max(longest, outage.length());
    if (probe.gap_max && outage.length() >= *probe.gap_max)
      add_finding(verdict,
                  finding_of(outage, run, "; the limit is " + short_duration(*probe.gap_max)));
    if (!tolerant && !probe.latency_max) add_finding(verdict, finding_of(outage, run, ""));
  }
  const double share = verdict.checks ? static_cast<double>(good.size()) / verdict.checks : 1;
  // Shares may still improve while the run goes on.
  if (run.end != RunEnd::running && !outages.empty()) {
    const double required = probe.success_min.value_or(0);
    if (share < required || (good.empty() && !verdict.violations))
      add_finding(verdict,
                  {outages.front().first->asked,
                   fmt::format("only {} of {} attempts succeeded", grouped_digits(good.size()),
                               grouped_digits(verdict.checks)),
                   {attempt_line(*outages.front().first)}});
  }
  if (probe.latency_max && (run.end != RunEnd::running || probe.latency_share >= 1))
    check_latency(probe, good, verdict);
  verdict = concluded(
      verdict,
      fmt::format("{}, {:.2f}% succeeded, {}", count_of(verdict.checks, "attempt"), 100 * share,
                  outages.empty() ? "no gap" : "longest gap " + short_duration(longest)),
      "it made no attempt");
  if (verdict.outcome == Outcome::held && run.end != RunEnd::running) {
    if (probe.gap_max) verdict = with_doubt(verdict, doubt_about_last_gap(outages, good));
    return with_doubt(verdict, doubt_about_probe(probe, evidence, good, verdict.checks));
  }
  return depends_on_speed(run, probe, evidence) ? unless_overloaded(verdict, run) : verdict;
}

}  // namespace shoal::chaos
