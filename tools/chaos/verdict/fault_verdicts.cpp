// Judges the properties that need only the records of faults, pods and convergence.

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration actor_return_max = 8s;
// An actor that has failed often is degraded, and its supervisor waits 30 s before a restart.
constexpr Duration degraded_return_max = 40s;
constexpr Duration failures_remembered_for = 60s;
// Nodes end faults within a second. The rest allows for a busy machine.
constexpr Duration overrun_max = 2s;
// A lease-bound pod is replaced about 8 s after its node has died.
constexpr Duration replacement_expected_after = 14s;
constexpr Duration caller_heard_within = 3s;

bool is_kill(const FaultRecord& fault) {
  return fault.type == "KillActor" || fault.type == "CrashProcess" || fault.type == "KillProcess";
}

WitnessLine beginning_of(const FaultRecord& fault) {
  return {fault.began.value_or(fault.requested), "fault: " + fault_label(fault)};
}

Duration return_limit(const FaultRecord& fault, const Run& run) {
  const bool repeated = std::ranges::any_of(run.faults, [&](const FaultRecord& other) {
    return &other != &fault && other.node == fault.node && other.target == fault.target &&
           may_be_active(other, fault.requested - failures_remembered_for, fault.requested);
  });
  return repeated ? degraded_return_max : actor_return_max;
}

// Some faults end shoald themselves. The next process then ends the fault as soon as it runs, which
// can take a while on a slow machine.
bool ended_with_restart(const FaultRecord& fault, const Run& run) {
  const bool ends_shoald = fault.type == "FailDisk" || fault.type == "FillDisk" ||
                           fault.type == "SpinActor" || fault.type == "CrashProcess" ||
                           fault.type == "KillProcess";
  if (!ends_shoald || !fault.ended) return false;
  const Duration from = *fault.ended - fault.overrun, to = *fault.ended - overrun_max;
  bool sampled = false;
  for (const Sample& sample : run.samples) {
    if (sample.asked < from || sample.asked > to) continue;
    const auto node = std::ranges::find(sample.nodes, fault.node, &NodeState::name);
    if (node == sample.nodes.end() || node->responds) return false;
    sampled = true;
  }
  return sampled;
}

bool should_have_been_replaced(const PodLifetime& pod, const Run& run) {
  if (std::ranges::count(run.nodes, true, &RunNode::voter) < 3) return false;
  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    return fault.node == pod.node && fault.began && fault.had_effect &&
           impact_of(fault, run) == Impact::dead && fault.type != "StopProcess" &&
           pod.first <= *fault.began && *fault.began <= pod.last + 1s &&
           certainly_active_until(fault) - *fault.began >= replacement_expected_after &&
           was_alone(fault, run);
  });
}

// The silence of an old instance proves something only if its caller was heard, or nothing ran.
bool could_have_reported(const PodLifetime& pod, Duration at, const Run& run) {
  const auto heard = [&](const ProbeResult& attempt) {
    return attempt.node == pod.node && std::chrono::abs(attempt.asked - at) < caller_heard_within;
  };
  return std::ranges::any_of(
             run.probes,
             [&](const ProbeRecord& probe) { return std::ranges::any_of(probe.results, heard); }) ||
         std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
           return fault.node == pod.node && stops_pods(fault) && may_be_active(fault, pod.last, at);
         });
}

Finding overlap_of(const PodLifetime& old_pod, const PodLifetime& new_pod) {
  const auto runs = [](const PodLifetime& pod, const char* verb) {
    return fmt::format("{} with the uid {} {} on {}", pod.pod, pod.uid, verb, pod.node);
  };
  return {new_pod.first,
          fmt::format("{} ran on {} and on {} at the same time", old_pod.pod, old_pod.node,
                      new_pod.node),
          {{old_pod.first, runs(old_pod, "runs")},
           {new_pod.first, runs(new_pod, "runs")},
           {old_pod.last, runs(old_pod, "still runs")}}};
}

}  // namespace

Verdict judge_lease_bound_pods(const Run& run) {
  Verdict verdict{property::lease_bound_pods, "No lease-bound pod runs twice"};
  std::vector<PodLifetime> pods = run.lifetimes;
  std::ranges::sort(pods, {},
                    [](const PodLifetime& p) { return std::tie(p.pod, p.first, p.last); });
  const PodLifetime* longest = nullptr;  // of the earlier ones with the same name
  for (const PodLifetime& pod : pods) {
    if (longest && longest->pod != pod.pod) longest = nullptr;
    if (longest && longest->uid != pod.uid) {
      ++(could_have_reported(*longest, pod.first, run) ? verdict.checks : verdict.unchecked);
      if (pod.first < longest->last) add_finding(verdict, overlap_of(*longest, pod));
    }
    if (!longest || pod.last > longest->last) longest = &pod;
  }
  verdict.expected = std::ranges::any_of(
      pods, [&](const PodLifetime& pod) { return should_have_been_replaced(pod, run); });
  return concluded(verdict, count_of(verdict.checks, "replacement"),
                   verdict.unchecked ? "the node of the replaced pod was not observed"
                                     : "no lease-bound pod was replaced");
}

Verdict judge_deposed_controllers(const Run& run) {
  Verdict verdict{property::deposed_controllers, "No deposed controller commits a write"};
  verdict.expected = false;
  // All replicas apply the same writes, but one that restarts forgets its refusals.
  std::map<std::string, LateWrites> totals;
  for (const LateWrites& late : run.late_writes) {
    LateWrites& total = totals[late.node];
    total.refused += late.refused;
    total.committed += late.committed;
    verdict.checks = std::max(verdict.checks, total.refused + total.committed);
    if (total.committed <= verdict.violations) continue;
    Finding finding{late.within.to, fmt::format("{} has applied {} with an outdated epoch",
                                                late.node, count_of(late.committed, "write"))};
    for (const FaultRecord& fault : run.faults)
      if (may_be_active(fault, late.within.from, late.within.to))
        finding.witness.push_back(beginning_of(fault));
    finding.witness.push_back({late.within.to, "the metric shoal_late_commits has risen"});
    add_finding(verdict, std::move(finding));
    verdict.violations = total.committed;
  }
  verdict = concluded(verdict, count_of(verdict.checks, "late write"),
                      "no write of a deposed controller reached the log");
  return if_sampled_after_faults(verdict, run);
}

Verdict judge_actors_return(const Run& run) {
  Verdict verdict{property::actors_return, "Every killed actor returns"};
  verdict.expected = false;
  for (const FaultRecord& fault : run.faults) {
    if (!is_kill(fault) || !fault.began || !fault.had_effect) continue;
    verdict.expected = true;
    const Duration down = fault.restarted.value_or(fault.seen_down.value_or(*fault.began));
    const bool overdue = down - *fault.began >= return_limit(fault, run) &&
                         !node_had_fault(run, fault.node, *fault.began, down, &fault);
    ++(fault.restarted || overdue ? verdict.checks : verdict.unchecked);
    if (!overdue) continue;
    add_finding(verdict, {fault.began,
                          fmt::format("{} on {} had not returned after {}", fault.target,
                                      fault.node, short_duration(down - *fault.began)),
                          {beginning_of(fault), {down, fault.target + " has not run until now"}}});
  }
  return concluded(verdict, count_of(verdict.checks, "kill"),
                   verdict.expected ? "no restart could be observed" : "no actor was killed");
}

Verdict judge_convergence(const Run& run) {
  Verdict verdict{property::converges, "Everything converges"};
  Duration longest{0};
  Moment waited;
  std::string doubt;
  for (const Convergence& wait : run.convergences) {
    const bool disturbed = std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
      return may_be_active(fault, wait.began + 1s, wait.ended);
    });
    waited = wait.ended;
    // A wait that overload has extended has missed its limit, too.
    const std::string sign = !wait.remaining.empty() ? sign_of_overload(run, wait)
                             : wait.cluster_was_late ? wait.overload
                                                     : "";
    if (!sign.empty())
      doubt = "a recovery exceeded its limit, but the machines may have been overloaded: " + sign +
              "; repeat the run on idle machines, or raise limits.recovery";
    if (!sign.empty() || (disturbed && !wait.remaining.empty())) {
      ++verdict.unchecked;
      continue;
    }
    ++verdict.checks;
    if (wait.application.empty()) longest = std::max(longest, wait.ended - wait.began);
    if (wait.remaining.empty()) continue;
    Finding finding{wait.ended,
                    fmt::format("{} after the last fault: {}",
                                short_duration(wait.ended - wait.began), wait.remaining.front()),
                    {{wait.began, "no fault is active from now on"}}};
    for (const std::string& remaining : wait.remaining)
      finding.witness.push_back({wait.ended, remaining});
    add_finding(verdict, std::move(finding));
  }
  verdict = concluded(verdict,
                      count_of(verdict.checks, "wait") + ", the longest " + short_duration(longest),
                      "the run did not wait for the cluster to recover");
  return if_seen_after_faults(with_doubt(verdict, doubt), run, waited, "the run did not wait");
}

Verdict judge_fault_ends(const Run& run) {
  Verdict verdict{property::faults_end, "Every fault ends on time"};
  verdict.expected = false;
  for (const FaultRecord& fault : run.faults) {
    if (!fault.refusal.empty() || !fault.began) continue;
    verdict.expected = true;
    const Duration deadline = *fault.began + fault.duration;  // at the latest
    const Duration last = fault.ended.value_or(fault.seen_active.value_or(deadline));
    const Duration late = fault.ended ? fault.overrun : last - deadline;
    // A node that is not running cannot end a fault, or cannot report that it has ended.
    const bool excused =
        late > overrun_max &&
        (node_had_fault(run, fault.node, last - late - overrun_max, last, &fault) ||
         ended_with_restart(fault, run));
    const bool known = !excused && (fault.ended || late > overrun_max);
    ++(known ? verdict.checks : verdict.unchecked);
    if (!known || late <= overrun_max) continue;
    add_finding(verdict, {last,
                          fmt::format("the fault {} on {} was still active {} after its deadline",
                                      fault.name, fault.node, short_duration(late)),
                          {beginning_of(fault),
                           {last - late, "its deadline passes"},
                           {last, fault.ended ? "it ends" : "it is still active"}}});
  }
  return concluded(verdict, count_of(verdict.checks, "fault"), "no fault has ended");
}

}  // namespace shoal::chaos
