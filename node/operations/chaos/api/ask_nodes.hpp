#pragma once
// Sends one request about faults to several nodes at the same time. Thread safe.

#include <functional>
#include <map>

#include "actors/cluster/rules/peers.capnp.hpp"
#include "schema/kinds/chaos/fault.hpp"

namespace shoal::node {

// The members of the cluster, including this node. Both functions are thread safe and do not block.
struct FaultNodes {
  std::function<std::vector<NodeName>()> names;
  // The request's reply gets `timeout` if the node has not answered after the deadline.
  std::function<void(const NodeName&, const cluster::FaultRequest&, Duration deadline)> ask;
};

struct FaultAnswers {
  std::vector<live::Fault> faults;  // sorted by name
  std::map<NodeName, Status> errors;
};

enum class AskUntil { all_answered, first_found };

// `done` is called once, on any thread.
void ask_nodes(const FaultNodes& nodes, const std::map<NodeName, Duration>& deadlines,
               cluster::FaultRequest request, AskUntil until,
               std::function<void(FaultAnswers)> done);

}  // namespace shoal::node
