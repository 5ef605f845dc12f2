#pragma once
// Admission decides which of the pods that are bound to a node may run there. The scheduler makes
// the same checks, but a pod may have been bound without it: by nodeName, or through the binding
// subresource. The rules and messages are those of the kubelet. Level-triggered; not thread safe;
// pure.

#include <map>
#include <optional>
#include <string>

#include "actors/scheduler/model/node_state.hpp"
#include "node/agent/lifecycle/pod_input.hpp"
#include "node/agent/resources/resource_state.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::agent {

class Admission {
 public:
  // Pods with one of these TCP ports as a hostPort are rejected.
  void reserve_ports(const std::vector<uint16_t>& ports);
  void see_node(const core::Node& node);
  void see_report(const NodeReport& report);
  // Admits or rejects the current version of a pod. `runs` means that the runtime already has it. A
  // pod that was admitted or has started before keeps its resources until it has finished. Any
  // other pod must fit into the remaining resources.
  std::optional<Rejection> see(const core::Pod& pod, bool runs);
  // Reserves the current requests of an admitted pod, if the node has room for their increase.
  Allocation allocate(const core::Pod& pod);
  void forget(const std::string& id);  // "default/web"

 private:
  std::optional<Rejection> check(const core::Pod& pod, const scheduler::PodClass& cls) const;

  // The resources of an admitted pod.
  struct Reservation {
    Uid uid;
    scheduler::Resources requests;
    std::vector<scheduler::HostPort> ports;
  };
  void count(const Reservation& reservation, int32_t sign);

  scheduler::NodeState node_;
  std::vector<uint16_t> reserved_ports_;
  Pressures pressures_;
  bool shutting_down_ = false;
  std::map<std::string, Reservation> reservations_;  // by id
};

}  // namespace shoal::agent
