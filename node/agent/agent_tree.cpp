// Creates the actors of a node.

#include "actors/runtime/services/service.hpp"
#include "node/agent/agent_actor.hpp"
#include "node/agent/pod/prober_actor.hpp"
#include "node/agent/registrar_actor.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/resources/resources_actor.hpp"
#include "node/agent/static_pods/static_pods_actor.hpp"
#include "node/runtime/simulated/simulated_runtime.hpp"

namespace shoal::agent {

AgentRef make_agent() {
  return make_ref<AgentActor>(2 * pods_per_node_max);
}

std::vector<ActorSpec> agent_children(std::shared_ptr<const AgentSetup> setup, AgentRef agent) {
  auto parts = std::make_shared<NodeParts>();
  parts->runtime_name = setup->runtime.capabilities.name;
  parts->runs_images = setup->runtime.capabilities.images;
  const auto table = std::make_shared<PodTable>(setup->pod_cidr);
  parts->table = table;
  const auto resources = std::make_shared<ResourceState>();
  parts->resources = resources;
  if (!setup->simulated) parts->prober = make_ref<ProberActor>();
  if (setup->machine) {
    parts->resources_actor = make_ref<ResourcesActor>();
    for (const auto& [pod, eviction] : setup->machine->recorded_evictions())
      resources->evict(pod, eviction);
  }
  parts->setup = std::move(setup);
  parts->agent = agent;
  parts->registrar = make_ref<RegistrarActor>();
  if (parts->setup->static_pods) parts->static_pods = make_ref<StaticPodsActor>();
  std::shared_ptr<const NodeParts> shared = parts;
  std::vector children{parts->setup->runtime.actor};
  if (parts->prober) children.push_back(worker<ProberActor>("prober", parts->prober));
  if (HostPorts* ports = parts->setup->host_ports.get())
    children.push_back(loop_service("host-ports", "HostPorts", ports->loop(),
                                    [ports] { ports->close_connections(); }));
  // If a pod crashes its actor repeatedly, only that actor is degraded.
  children.push_back(
      supervisor("pods", {.strategy = Strategy::simple_one_for_one}, {}, parts->pods));
  if (parts->setup->machine)
    children.push_back(
        worker<ResourcesActor>("resources", parts->resources_actor, shared, resources));
  children.push_back(worker<RegistrarActor>("registrar", parts->registrar, shared));
  children.push_back(worker<AgentActor>("agent", agent, shared, table));
  if (parts->static_pods)
    children.push_back(worker<StaticPodsActor>("static-pods", parts->static_pods, shared));
  return children;
}

ActorSpec simulated_node(std::shared_ptr<const AgentSetup> setup, AgentRef agent) {
  std::string name = setup->node;
  return supervisor(name, {}, agent_children(std::move(setup), std::move(agent)));
}

SimulatedNode make_simulated_node(const AgentSetup& host, NodeName node, std::string pod_cidr,
                                  const Clock& clock) {
  AgentRef agent = make_agent();
  auto setup = std::make_shared<AgentSetup>(host);
  if (node != host.node) setup->hosted_by = host.node;
  setup->node = std::move(node);
  setup->runtime = runtime::open_simulated_runtime(clock);
  setup->simulated = true;
  setup->host_ports = nullptr;
  setup->pool = nullptr;
  setup->files = nullptr;
  setup->pods_dir = "/nonexistent/" + setup->node;
  setup->cgroup_parent.clear();
  setup->machine = nullptr;
  setup->static_pods = nullptr;
  setup->facts.reserved_cpu = setup->facts.reserved_memory = setup->facts.reserved_storage = {};
  setup->check_lease = nullptr;
  setup->policy_gate = nullptr;
  setup->pod_cidr = std::move(pod_cidr);
  setup->publish_pod_cidr = true;
  setup->facts.hostname = setup->node;
  setup->facts.user = 65'532;  // a common non-root user; no program runs here
  return {std::move(setup), std::move(agent)};
}

}  // namespace shoal::agent
