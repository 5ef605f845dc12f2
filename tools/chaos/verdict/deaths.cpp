// Decides which fault explains the death of a process, an actor or a container.

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/actor_path.hpp"
#include "tools/chaos/verdict/properties.hpp"
#include "tools/chaos/verdict/wording.hpp"

namespace shoal::chaos {
namespace {

// The status of a pod may show the end of a container after the wait for recovery has ended.
constexpr Duration status_lag_max = 3s;
constexpr const char* lease_lost_doubt = "a lease ended while the machine was overloaded";

// No fault explains a signal such as SIGSEGV or SIGABRT.
bool ends_process(const FaultRecord& fault, const DeathRecord& death) {
  const std::string& type = fault.type;
  if (death.name == "guard")
    return type == "PowerOff" || (type == "KillProcess" && fault.target == "guard");
  // A containerd that is stopped may refuse connections too.
  if (death.name == "containerd" && (fault.target == death.name || type == "PauseNode"))
    return true;
  if (death.name != "shoald") return type == "PowerOff";

  const bool kills = type == "PowerOff" || type == "CrashProcess" ||
                     (type == "KillProcess" && fault.target != "containerd");
  if (death.cause == DeathCause::killed) return kills;
  // The guard kills a process whose heartbeat stops, or in which a handler does not return.
  if (death.cause == DeathCause::hung)
    return type == "SpinActor" || type == "DriftClock" || fault.target == fault.node + "/guard";
  return death.cause == DeathCause::exited && (type == "FailDisk" || type == "FillDisk");
}

// No fault explains an exception or a broken invariant.
bool ends_actor(const FaultRecord& fault, const DeathRecord& death) {
  return fault.type == "KillActor" && death.cause == DeathCause::killed &&
         is_at_or_below(death.name, fault.target);
}

// A program may crash when it lacks a resource, and its watchdog may abort it when it is slow.
bool may_cause_exit(const FaultRecord& fault, const DeathRecord& death) {
  const bool aborted = death.cause == DeathCause::aborted;
  if (!aborted && death.cause != DeathCause::crashed) return true;
  if (!fault.container.empty() && fault.container != death.name) return false;
  const std::string& type = fault.type;
  return type == "FailVolume" || type == "FillVolume" || type == "StressMemory" ||
         (aborted && (type == "FreezePod" || type == "SlowVolume"));
}

bool may_have_lost_lease(const DeathRecord& death) {
  return death.lease_bound && death.cause == DeathCause::killed && death.failed_probe.empty();
}

// A fault need not kill a container itself: it may fail its liveness probe, or end its lease.
bool ends_container(const FaultRecord& fault, const DeathRecord& death, const Run& run) {
  if (!may_cause_exit(fault, death)) return false;
  if (lane_family(fault) == "pods")
    return fault.target == death.pod && (fault.had_effect || !fault.ended);
  if (may_have_lost_lease(death)) return true;

  const bool cuts = fault.type == "CutLink" || fault.type == "FlapLink";
  if (fault.node == death.node)
    return cuts || impact_of(fault, run) == Impact::dead || fault.target == "containerd";
  return cuts && std::ranges::count(fault.peers, death.node) > 0;
}

bool explains(const FaultRecord& fault, const DeathRecord& death, const Run& run) {
  if (!fault.refusal.empty() || death.within.to < fault.requested) return false;
  const Duration recovered = until_recovery(fault, run).to;
  if (death.kind == DeathKind::container)
    return death.within.from <= recovered + status_lag_max && ends_container(fault, death, run);
  if (fault.node != death.node || death.within.from > recovered) return false;
  return death.kind == DeathKind::actor ? ends_actor(fault, death) : ends_process(fault, death);
}

Finding unexplained_death(const DeathRecord& death, const Run& run) {
  Finding finding{death.within.to, death_text(death) + ", and no fault explains that"};
  for (const FaultRecord& fault : run.faults)
    if (periods_overlap(until_recovery(fault, run), death.within))
      finding.witness.push_back(fault_request_line(fault));
  finding.witness.push_back({death.within.to, death_text(death)});
  return finding;
}

// Checks the deaths that the verdict concerns: those of the application, or those of shoal and of
// the run's own pods. Returns a phrase that says how many of them the faults explain.
std::string check_deaths(const Run& run, Verdict& verdict) {
  uint64_t explained = 0;
  for (const DeathRecord& death : run.deaths.all) {
    const bool of_application = !death.pod.empty() && !is_own_pod(death.pod, run);
    if (of_application != verdict.of_application) continue;

    if (cause_of_death(death, run))
      ++explained;
    else if (may_have_lost_lease(death) && was_overloaded(run, death.within))
      ++verdict.unchecked;  // a node that is too slow to renew the lease must kill the pod
    else
      add_finding(verdict, unexplained_death(death, run));
  }
  return ", " + count_of(explained, "death") + " by faults";
}

// Returns whether the run has recorded the death of the fault's actor, of an actor above or below
// it, or of a process on its node.
bool is_kill_recorded(const FaultRecord& fault, const Run& run) {
  const Period period = until_recovery(fault, run);
  return std::ranges::any_of(run.deaths.all, [&](const DeathRecord& death) {
    if (death.node != fault.node || !periods_overlap(period, death.within)) return false;
    return death.kind == DeathKind::process || is_at_or_below(fault.target, death.name) ||
           is_at_or_below(death.name, fault.target);
  });
}

// A step may kill more actors at once than a node remembers. Their faults account for these.
uint64_t unknown_deaths(const Run& run) {
  uint64_t unknown = run.deaths.missed;
  for (const FaultRecord& fault : run.faults) {
    if (unknown == 0) break;
    if (fault.type == "KillActor" && fault.had_effect && !is_kill_recorded(fault, run)) --unknown;
  }
  return unknown;
}

// Returns why the run may have missed a crash, or an empty string.
std::string doubt_about_crashes(const Run& run, const Verdict& verdict) {
  const uint64_t unknown = unknown_deaths(run);
  if (unknown > 0) return count_of(unknown, "death") + " could not be recorded";
  if (verdict.unchecked > 0) return lease_lost_doubt;
  if (run.deaths.nodes < run.nodes.size()) return "not every node has reported its crashes";
  return "";
}

// A fault that always kills is the likelier cause. Between equals, the later fault is.
bool is_likelier_cause(const FaultRecord& fault, const FaultRecord& other) {
  const auto always_kills = [](const FaultRecord& candidate) {
    return candidate.type == "KillPod" || candidate.type == "PowerOff";
  };
  if (always_kills(fault) != always_kills(other)) return always_kills(fault);
  return fault.requested > other.requested;
}

std::string death_subject(const DeathRecord& death) {
  if (death.kind == DeathKind::actor) return "the actor " + death.name;
  if (death.kind == DeathKind::process) return death.name + " on " + death.node;
  return "the container " + death.name + " of " + death.pod;
}

}  // namespace

const FaultRecord* cause_of_death(const DeathRecord& death, const Run& run) {
  const FaultRecord* cause = nullptr;
  for (const FaultRecord& fault : run.faults)
    if (explains(fault, death, run) && (!cause || is_likelier_cause(fault, *cause))) cause = &fault;
  return cause;
}

std::string death_text(const DeathRecord& death) {
  const std::string subject = death_subject(death);
  if (death.failed_probe.empty()) return fmt::format("{} ended ({})", subject, death.reason);
  return fmt::format("{} was killed by its {} probe ({})", subject, death.failed_probe,
                     death.reason);
}

Verdict judge_crashes(const Run& run) {
  Verdict verdict{property::no_crashes, "Nothing dies without a fault"};
  verdict.checks = run.deaths.nodes;
  const std::string deaths = check_deaths(run, verdict);
  verdict =
      concluded(verdict, count_of(verdict.checks, "node") + deaths, "no node reports its crashes");
  if (verdict.outcome == Outcome::held)
    verdict = with_doubt(verdict, doubt_about_crashes(run, verdict));
  return if_sampled_after_faults(verdict, run);
}

Verdict judge_containers(const Run& run) {
  Verdict verdict{property::containers_stay, "No container dies without a fault"};
  verdict.of_application = true;
  verdict.expected = false;

  // Each real pod that was ready in the baseline is a check.
  for (const WorkloadRecord& workload : run.workloads)
    if (!workload.counts.empty()) verdict.checks += workload.counts.front().ready;
  verdict.checks -= std::min(verdict.checks, run.deaths.simulated_pods);

  const std::string deaths = check_deaths(run, verdict);
  verdict = concluded(verdict, count_of(verdict.checks, "pod") + deaths, "no real pod was ready");
  if (verdict.unchecked) return with_doubt(verdict, lease_lost_doubt);
  return if_sampled_after_faults(verdict, run);
}

}  // namespace shoal::chaos
