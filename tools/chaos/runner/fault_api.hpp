#pragma once
// Sends the requests for Fault objects. They go to the node of the fault where that is possible, so
// they also arrive while its links to the other nodes are cut. They block for a few seconds at
// most. Thread safe.

#include <string>
#include <vector>

#include "schema/kinds/chaos/fault_types.hpp"
#include "tools/chaos/workload/connections.hpp"

namespace shoal::chaos {

inline constexpr const char* faults_path = "/apis/shoal.dev/v1alpha1/faults";
// The label of a Fault that has the ID of its run.
inline constexpr const char* run_label = "shoal.dev/run";

// Creates a fault. `run` is the value of its run_label. With `dry_run`, the node only checks it.
Reply post_fault(Connections& connections, const std::string& name, const std::string& run,
                 const live::FaultSpec& spec, bool dry_run = false);
// Returns why a node has refused a fault, without the name that the runner has made up.
Status refusal_of(const Reply& reply);
// Returns the fault. not_found: the node has no such fault; unavailable: it has not answered.
Result<live::Fault> get_fault(Connections& connections, const std::string& node,
                              const std::string& name, std::stop_token cancel);
// The same, but ends the fault first. It stays visible, with its evidence. A stop request on
// `hurry` cancels the request; one that came before the call only shortens the timeout.
Result<live::Fault> end_fault(Connections& connections, const std::string& node,
                              const std::string& name, std::stop_token hurry);

// Whether a list of faults lacks those of this node, because it has not answered.
bool misses_node(const Reply& reply, const std::string& node);
// Decodes the items of a list, and ignores those that are damaged.
std::vector<live::Fault> faults_in(const std::string& list);

}  // namespace shoal::chaos
