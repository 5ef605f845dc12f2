#pragma once
// The interface of a node's agent. There is one AgentSetup for each node that this process hosts:
// the real one and any number of simulated ones.
// An agent consists of these actors:
//
//   <node>/agent                    AgentActor: finds this node's pods, writes their status
//   <node>/registrar                RegistrarActor: maintains the Node object and its Lease
//   <node>/resources                ResourcesActor: measures a real node, and evicts pods
//   <node>/static-pods              StaticPodsActor: turns the manifests of a folder into pods
//   <node>/pods/<namespace>/<name>  PodActor: decides for one pod; below its path are the actors of
//                                   its containers and probes (pod/pod_children.hpp)
//   <node>/runtime                  serves the messages for the container runtime
//   <node>/host-ports               supervises the proxies for host ports, if the runtime has none
//   <node>/prober                   ProberActor: sends the requests of probes and hooks
//
// The actors of a simulated node are below <host>/simulated/<node>/. Killing any of them does not
// affect containers: the next incarnation asks the runtime which containers are running, and
// continues.
//
// To start an agent: call make_agent(), open the runtime, fill in AgentSetup, add
// agent_children(...) to the tree, and send Changed whenever the replica has applied changes of
// watched_resources().

#include "node/agent/parts/agent.capnp.hpp"
#include "node/agent/parts/setup.hpp"
#include "schema/actor/actor_spec.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::agent {

using AgentSetups = std::map<NodeName, std::shared_ptr<const AgentSetup>>;

// Returns the kinds that the agent watches: pods, nodes, and objects that configure pods.
store::ResourceFilter watched_resources();

AgentRef make_agent();

// Returns the actors of one node in their start order. For the real node, they are added to the
// root's table. Simulated nodes have their own supervisor (simulated_node).
std::vector<ActorSpec> agent_children(std::shared_ptr<const AgentSetup> setup, AgentRef agent);
ActorSpec simulated_node(std::shared_ptr<const AgentSetup> setup, AgentRef agent);

// Creates the setup for a simulated node that uses the replica of `host_setup`. It has its own
// SimulatedRuntime and no files, and its pods get addresses from `pod_cidr`. `clock` must outlive
// the runtime.
struct SimulatedNode {
  std::shared_ptr<AgentSetup> setup;
  AgentRef agent;
};
SimulatedNode make_simulated_node(const AgentSetup& host_setup, NodeName node, std::string pod_cidr,
                                  const Clock& clock);

}  // namespace shoal::agent
