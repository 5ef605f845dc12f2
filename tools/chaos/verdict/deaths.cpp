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

// Adds the deaths of the application, or those of shoal and of the run's own pods.
std::string check_deaths(const Run& run, Verdict& verdict) {
  uint64_t explained = 0;
  for (const DeathRecord& death : run.deaths.all) {
    const bool of_user = !death.pod.empty() && !death.pod.starts_with(run.history.namespace_ + "/");
    if (of_user != verdict.of_application) continue;
    if (cause_of_death(death, run)) {
      ++explained;
    } else if (may_have_lost_lease(death) && was_overloaded(run, death.within)) {
      ++verdict.unchecked;  // a node that is too slow to renew the lease must kill it
    } else {
      Finding finding{death.within.to, death_text(death) + ", and no fault explains that"};
      for (const FaultRecord& fault : run.faults)
        if (fault.requested <= death.within.to &&
            death.within.from <= until_recovery(fault, run).to)
          finding.witness.push_back({fault.requested, "fault: " + fault_label(fault)});
      finding.witness.push_back({death.within.to, death_text(death)});
      add_finding(verdict, std::move(finding));
    }
  }
  return ", " + count_of(explained, "death") + " by faults";
}

// A step may kill more actors at once than a node remembers. Their faults account for these.
uint64_t unknown_deaths(const Run& run) {
  uint64_t unknown = run.deaths.missed;
  for (const FaultRecord& fault : run.faults) {
    if (unknown == 0 || fault.type != "KillActor" || !fault.had_effect) continue;
    const Period period = until_recovery(fault, run);
    unknown -= std::ranges::none_of(run.deaths.all, [&](const DeathRecord& death) {
      return death.node == fault.node && period.from <= death.within.to &&
             death.within.from <= period.to &&
             (death.kind == DeathKind::process || is_at_or_below(fault.target, death.name) ||
              is_at_or_below(death.name, fault.target));
    });
  }
  return unknown;
}

}  // namespace

const FaultRecord* cause_of_death(const DeathRecord& death, const Run& run) {
  const FaultRecord* cause = nullptr;
  const auto rank = [](const FaultRecord& fault) {
    return std::pair(fault.type == "KillPod" || fault.type == "PowerOff", fault.requested);
  };
  for (const FaultRecord& fault : run.faults)
    if (explains(fault, death, run) && (!cause || rank(fault) > rank(*cause))) cause = &fault;
  return cause;
}

std::string death_text(const DeathRecord& death) {
  const std::string subject = death.kind == DeathKind::actor ? "the actor " + death.name
                              : death.kind == DeathKind::process
                                  ? death.name + " on " + death.node
                                  : "the container " + death.name + " of " + death.pod;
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
  const uint64_t unknown = unknown_deaths(run);
  if (verdict.outcome == Outcome::held &&
      (unknown || verdict.unchecked || run.deaths.nodes < run.nodes.size())) {
    verdict.outcome = Outcome::inconclusive;
    verdict.detail = unknown             ? count_of(unknown, "death") + " could not be recorded"
                     : verdict.unchecked ? "a lease ended while the machine was overloaded"
                                         : "not every node has reported its crashes";
  }
  return if_sampled_after_faults(verdict, run);
}

Verdict judge_containers(const Run& run) {
  Verdict verdict{property::containers_stay, "No container dies without a fault"};
  verdict.of_application = true;
  verdict.expected = false;
  for (const WorkloadRecord& workload : run.workloads)
    if (!workload.counts.empty()) verdict.checks += workload.counts.front().ready;
  verdict.checks -= std::min(verdict.checks, run.deaths.simulated_pods);
  const std::string deaths = check_deaths(run, verdict);
  verdict = concluded(verdict, count_of(verdict.checks, "pod") + deaths, "no real pod was ready");
  if (verdict.unchecked)
    return with_doubt(verdict, "a lease ended while the machine was overloaded");
  return if_sampled_after_faults(verdict, run);
}

}  // namespace shoal::chaos
