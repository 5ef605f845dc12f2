#pragma once
// Derives from the recorded faults the true health of each node during a run. The runner knows the
// beginning and the end of a fault only approximately. A fault therefore excuses the cluster for
// all the time in which it may have been active, but it demands a reaction only for the time in
// which it certainly was. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "actors/chaos/checkers/failover.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

inline Duration period_length(Period period) {
  return period.to - period.from;
}
// Both periods include their ends.
inline bool periods_overlap(Period a, Period b) {
  return a.from <= b.to && b.from <= a.to;
}

size_t count_voters(const Run& run);
size_t count_effective_faults(const Run& run);
// Returns whether a pod, given as NAMESPACE/NAME, belongs to the run's own workload.
bool is_own_pod(std::string_view pod, const Run& run);

// Classifies the effect of a fault on its node.
enum class Impact : uint8_t {
  pod,        // it affects one pod
  dead,       // no other node hears the node
  hung_disk,  // the node is heard, but cannot apply the log
  unknown,    // anything may be slow or fail, also on other nodes
};
Impact impact_of(const FaultRecord& fault, const Run& run);
// Returns whether nothing runs on the node while the fault is active.
bool stops_pods(const FaultRecord& fault);
// Returns the family under which the timeline shows the fault: actors, processes, network, disk,
// clock or pods.
std::string_view lane_family(const FaultRecord& fault);

// Returns whether the fault may have been active at any time from `from` to `to`. That is possible
// from its request until its end is known, unless it was refused.
bool may_be_active(const FaultRecord& fault, Duration from, Duration to);
// Returns the time until which the fault was certainly active, since it began.
Duration certainly_active_until(const FaultRecord& fault);
// Returns whether the cluster had to fail over: the fault's node was certainly dead for at least
// `length`, no other fault was active, and the other voters were a quorum.
bool forces_failover(const FaultRecord& fault, const Run& run, Duration length);
// Returns whether a fault other than `except` may have affected the node itself in this period.
bool node_had_fault(const Run& run, const std::string& node, Duration from, Duration to,
                    const FaultRecord* except = nullptr);

// Returns a sign that the machines were too slow for the cluster to finish its recovery in this
// wait, or an empty string. A cluster that is stuck stays in one state, whereas an overloaded one
// keeps losing and regaining its nodes, its reads or its leader.
std::string sign_of_overload(const Run& run, const Convergence& wait);

// Returns whether the runner's machine was overloaded in this period, or a few seconds from it.
bool was_overloaded(const Run& run, Period period);
// Time limits count only while reads succeed. Returns a doubt if most reads between the faults
// failed, or else an empty string.
std::string doubt_about_samples(const Run& run);

// Returns the wait for recovery that followed the fault, or null if none has ended yet.
const Convergence* wait_after(const FaultRecord& fault, const Run& run);
// Returns the period from the request of the fault to the end of that wait, or else to the end of
// the run. For a fault that was refused, the period has no length.
Period until_recovery(const FaultRecord& fault, const Run& run);

// Returns each current sample in the form that FailoverChecker takes: with the true health of each
// node beside the health that the cluster reported.
std::vector<ClusterSample> annotate_samples(const Run& run);

}  // namespace shoal::chaos
