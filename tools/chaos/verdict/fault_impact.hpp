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
// Returns actors, processes, network, disk, clock or pods.
std::string_view lane_family(const FaultRecord& fault);

bool may_be_active(const FaultRecord& fault, Duration from, Duration to);
// Returns the time until which the fault was certainly active, since it began.
Duration certainly_active_until(const FaultRecord& fault);
// Returns whether no other fault may have been active at the same time.
bool was_alone(const FaultRecord& fault, const Run& run);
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
// From the request of the fault to the end of that wait.
Period until_recovery(const FaultRecord& fault, const Run& run);

// A current sample, with the true health of each node beside the health that the cluster reported.
struct AnnotatedSample {
  const Sample* sample = nullptr;
  ClusterSample cluster;  // its nodes are in the order of the sample's
};
// Annotates each current sample. The results point into the run.
std::vector<AnnotatedSample> annotate_samples(const Run& run);

}  // namespace shoal::chaos
