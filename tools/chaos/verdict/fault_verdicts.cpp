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
// A pod ran when a fault began if its last report is at most this much older.
constexpr Duration last_report_lag = 1s;
// A caller was heard at some time if it made an attempt this close to it.
constexpr Duration caller_heard_within = 3s;
// The end of a fault may be noticed this long after the wait for recovery has begun.
constexpr Duration fault_end_lag = 1s;

bool is_kill(const FaultRecord& fault) {
  return fault.type == "KillActor" || fault.type == "CrashProcess" || fault.type == "KillProcess";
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

  // The node must have been silent in every sample from the deadline until shortly before the end.
  const Duration from = *fault.ended - fault.overrun;
  const Duration to = *fault.ended - overrun_max;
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
  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
    if (fault.node != pod.node || !fault.began) return false;
    const bool pod_ran = pod.first <= *fault.began && *fault.began <= pod.last + last_report_lag;
    return pod_ran && forces_failover(fault, run, replacement_expected_after);
  });
}

// The silence of an old instance proves something only if its caller was heard, or nothing ran.
bool could_have_reported(const PodLifetime& pod, Duration at, const Run& run) {
  const auto heard = [&](const ProbeResult& attempt) {
    return attempt.node == pod.node && std::chrono::abs(attempt.asked - at) < caller_heard_within;
  };
  for (const ProbeRecord& probe : run.probes)
    if (std::ranges::any_of(probe.results, heard)) return true;

  return std::ranges::any_of(run.faults, [&](const FaultRecord& fault) {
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

// Returns a sign of overload if the wait has missed its limit, or else an empty string.
std::string excuse_for_wait(const Run& run, const Convergence& wait) {
  if (!wait.remaining.empty()) return sign_of_overload(run, wait);
  // A wait that overload has extended has missed its limit, too.
  return wait.cluster_was_late ? wait.overload : "";
}

Finding failed_convergence(const Convergence& wait) {
  Finding finding{wait.ended,
                  fmt::format("{} after the last fault: {}",
                              short_duration(wait.ended - wait.began), wait.remaining.front()),
                  {{wait.began, "no fault is active from now on"}}};
  for (const std::string& remaining : wait.remaining)
    finding.witness.push_back({wait.ended, remaining});
  return finding;
}

// The fault must have begun.
void check_fault_end(const FaultRecord& fault, const Run& run, Verdict& verdict) {
  const Duration deadline = *fault.began + fault.duration;  // at the latest
  const Duration last_active = fault.ended.value_or(fault.seen_active.value_or(deadline));
  const Duration overrun = fault.ended ? fault.overrun : last_active - deadline;
  if (overrun <= overrun_max) {
    count_record(verdict, fault.ended.has_value());
    return;
  }

  // A node that is not running cannot end a fault, or cannot report that it has ended.
  const Duration due = last_active - overrun;
  const bool excused = node_had_fault(run, fault.node, due - overrun_max, last_active, &fault) ||
                       ended_with_restart(fault, run);
  count_record(verdict, !excused);
  if (excused) return;

  add_finding(verdict, {last_active,
                        fmt::format("the fault {} on {} was still active {} after its deadline",
                                    fault.name, fault.node, short_duration(overrun)),
                        {fault_beginning_line(fault),
                         {due, "its deadline passes"},
                         {last_active, fault.ended ? "it ends" : "it is still active"}}});
}

}  // namespace

Verdict judge_lease_bound_pods(const Run& run) {
  Verdict verdict{property::lease_bound_pods, "No lease-bound pod runs twice"};
  std::vector<PodLifetime> pods = run.lifetimes;
  std::ranges::sort(pods, {},
                    [](const PodLifetime& p) { return std::tie(p.pod, p.first, p.last); });

  // Of the earlier lifetimes with the same name, the one that ends last.
  const PodLifetime* longest = nullptr;
  for (const PodLifetime& pod : pods) {
    if (longest && longest->pod != pod.pod) longest = nullptr;
    if (longest && longest->uid != pod.uid) {
      count_record(verdict, could_have_reported(*longest, pod.first, run));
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

  // All replicas apply the same writes, but one that restarts forgets its refusals. So the counts
  // of the verdict are the highest totals of any node.
  std::map<std::string, LateWrites> totals;
  for (const LateWrites& late : run.late_writes) {
    LateWrites& total = totals[late.node];
    total.refused += late.refused;
    total.committed += late.committed;
    verdict.checks = std::max(verdict.checks, total.refused + total.committed);
    if (total.committed <= verdict.violations) continue;

    Finding finding{late.within.to, fmt::format("{} has applied {} with an outdated epoch",
                                                late.node, count_of(late.committed, "write"))};
    finding.witness = active_fault_lines(run, late.within.from, late.within.to);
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

    // The last time at which the target is known to have been down.
    const Duration down = fault.restarted.value_or(fault.seen_down.value_or(*fault.began));
    const bool overdue = down - *fault.began >= return_limit(fault, run) &&
                         !node_had_fault(run, fault.node, *fault.began, down, &fault);
    count_record(verdict, fault.restarted || overdue);
    if (!overdue) continue;
    add_finding(verdict,
                {fault.began,
                 fmt::format("{} on {} had not returned after {}", fault.target, fault.node,
                             short_duration(down - *fault.began)),
                 {fault_beginning_line(fault), {down, fault.target + " has not run until now"}}});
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
      return may_be_active(fault, wait.began + fault_end_lag, wait.ended);
    });
    waited = wait.ended;
    const std::string sign = excuse_for_wait(run, wait);
    if (!sign.empty())
      doubt = "a recovery exceeded its limit, but the machines may have been overloaded: " + sign +
              "; repeat the run on idle machines, or raise limits.recovery";
    if (!sign.empty() || (disturbed && !wait.remaining.empty())) {
      ++verdict.unchecked;
      continue;
    }

    ++verdict.checks;
    if (wait.application.empty()) longest = std::max(longest, wait.ended - wait.began);
    if (!wait.remaining.empty()) add_finding(verdict, failed_convergence(wait));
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
    check_fault_end(fault, run, verdict);
  }
  return concluded(verdict, count_of(verdict.checks, "fault"), "no fault has ended");
}

}  // namespace shoal::chaos
