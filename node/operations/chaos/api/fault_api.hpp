#pragma once
// Answers authorized requests for the resource `faults` (docs/reference/faults.md). It reads only
// the local replica and asks the nodes directly, so it works without a quorum.

#include <functional>
#include <map>
#include <set>

#include "actors/api/server/setup.hpp"
#include "actors/chaos/faults/ledger.hpp"
#include "actors/cluster/rules/peers.capnp.hpp"
#include "schema/kinds/chaos/fault.hpp"

namespace shoal::chaos {

// The members of the cluster, including this node. The functions are thread safe and do not block.
struct FaultNodes {
  std::function<std::vector<NodeName>()> names;
  // The request's reply gets `timeout` if the node has not answered after the deadline.
  std::function<void(const NodeName&, const cluster::FaultRequest&, Duration deadline)> ask;
  // Any other member may be compromised, and may then claim to have a fault of any name.
  std::function<std::set<NodeName>()> replicas;
};

struct FaultAnswers {
  std::vector<live::Fault> faults;  // sorted by name; for each name, those of replicas come first
  std::map<NodeName, Status> errors;
};

enum class AskUntil { all_answered, replica_has_found };

// Sends one request to several nodes at the same time. `done` is called once, on any thread.
void ask_nodes(const FaultNodes& nodes, const std::map<NodeName, Duration>& deadlines,
               cluster::FaultRequest request, AskUntil until,
               std::function<void(FaultAnswers)> done);

// Returns the nodes whose faults can keep a new fault of `target` from getting its name.
std::set<NodeName> nodes_that_reserve_names(const FaultNodes& nodes, const NodeName& target);

// Returns the peers and pods that faults of this node can name.
Targets targets_of(const NodeName& node, std::vector<NodeName> members, objects::View view);

// Never blocks. `done` is called once, on any thread.
void answer_faults(const FaultNodes& nodes, const api::ApiSetup& setup, api::Call call,
                   std::string_view accept, std::function<void(api::Answer)> done);

}  // namespace shoal::chaos
