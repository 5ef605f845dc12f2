// Two pods cannot use the same host port of a node.

#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

// The port may be in use with thousands of addresses, so it is not compared with each of them.
bool is_taken(const HostPort& wanted, const NodeState& node) {
  const auto first = node.ports.lower_bound({wanted.port, wanted.protocol, ""});
  if (first == node.ports.end() || first->first.port != wanted.port) return false;
  return ports_collide(wanted, first->first) || node.ports.contains(wanted) ||
         node.ports.contains({wanted.port, wanted.protocol, "0.0.0.0"});
}

}  // namespace

Verdict node_ports(const PodClass& pod, const NodeState& node) {
  for (const auto& wanted : pod.ports)
    if (is_taken(wanted, node))
      return Refusal{{"node(s) didn't have free ports for the requested pod ports"},
                     true,
                     "port " + std::to_string(wanted.port) + "/" + wanted.protocol};
  return {};
}

}  // namespace shoal::scheduler
