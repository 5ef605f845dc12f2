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
// A node needs this long after a fault to learn the current endpoints.
constexpr Duration origin_recovers_in = 5s;

using Attempts = std::vector<const ProbeResult*>;

// Consecutive failed attempts from one origin.
struct ProbeOutage {
  const ProbeResult* first = nullptr;
  const ProbeResult* last = nullptr;
  Duration ended{0};
  Duration length() const { return ended - first->asked; }
};

// Finds the outages of each origin. An attempt that does not count ends an outage.
std::vector<ProbeOutage> outages_of(const ProbeRecord& probe, auto&& counts) {
  Attempts attempts;
  for (const ProbeResult& result : probe.results) attempts.push_back(&result);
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

// A slow machine explains long gaps and timeouts, but no error of a probe that allows none.
bool depends_on_speed(const ProbeRecord& probe) {
  constexpr Duration like_timeout = 900ms;
  return probe.gap_max || probe.success_min || probe.latency_max ||
         std::ranges::all_of(probe.results, [&](const ProbeResult& attempt) {
           return attempt.ok || attempt.answered - attempt.asked >= like_timeout;
         });
}

}  // namespace

// A probe on a node that is cut off or paused says nothing about the application.
bool origin_is_sound(const Run& run, const ProbeResult& attempt) {
  return attempt.node.empty() || std::ranges::none_of(run.faults, [&](const FaultRecord& fault) {
           return may_be_active(fault, attempt.asked - origin_recovers_in, attempt.answered) &&
                  fault.node == attempt.node && impact_of(fault, run) == Impact::dead;
         });
}

std::vector<Period> probe_gaps(const Run& run, const ProbeRecord& probe) {
  std::vector<Period> gaps;
  const auto counts = [&](const ProbeResult& attempt) { return origin_is_sound(run, attempt); };
  for (const ProbeOutage& outage : outages_of(probe, counts))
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
  for (const ProbeRecord& probe : run.probes) {
    if (!probe.built_in) continue;
    for (const ProbeResult& attempt : probe.results)
      ++(attempt.ok || must_succeed(attempt) ? verdict.checks : excused);
    for (const ProbeOutage& outage : outages_of(probe, must_succeed))
      if (outage.length() >= service_outage_max && outage.first != outage.last)
        add_finding(verdict, finding_of(outage, run, ", although the Service had ready endpoints"));
  }
  std::string detail = count_of(verdict.checks, "request");
  if (excused) detail += fmt::format("; {} more failed during faults", grouped_digits(excused));
  return concluded(verdict, detail, "no request to the Service was observed");
}

Verdict judge_probe(const Run& run, const ProbeRecord& probe, size_t number) {
  Verdict verdict{fmt::format("probe-{}", number), "Probe " + probe.name};
  verdict.of_application = true;
  const auto counts = [&](const ProbeResult& attempt) { return origin_is_sound(run, attempt); };
  Attempts good;
  for (const ProbeResult& attempt : probe.results) {
    const bool counted = counts(attempt);
    ++(counted ? verdict.checks : verdict.unchecked);
    if (counted && attempt.ok) good.push_back(&attempt);
  }
  const auto outages = outages_of(probe, counts);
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
  return depends_on_speed(probe) ? unless_overloaded(verdict, run) : verdict;
}

}  // namespace shoal::chaos
