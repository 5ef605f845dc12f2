// The services that act on the objects of the API: controllers, the scheduler, and the agents.

#include "actors/api/audit/log/audit_log.hpp"
#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/api/api_files.hpp"
#include "node/api/sessions/endpoint.hpp"
#include "node/daemon/hosting/sampler_actor.hpp"
#include "node/daemon/hosting/syncs.hpp"
#include "node/daemon/services/services.hpp"
#include "node/identity/credentials.hpp"
#include "node/operations/chaos/injector/injector.hpp"
#include "node/replicated/syncs.hpp"
#include "node/runtime/images/copies_sync.hpp"
#include "node/runtime/images/worker_blobs.hpp"
#include "node/runtime/process/process_runtime.hpp"

namespace shoal::daemon {
namespace {

// Returns the range that the replicated state assigns to this node, or the requested one until that
// is known. Loopback ranges are local, so nodes on different machines may use the same.
std::string own_pod_cidr(const Parts& node) {
  const std::string& requested = node.options.pod_cidr;
  if (requested.starts_with("127.")) return requested;
  for (const auto& members : {node.cluster->members(), node.state->identity().known}) {
    const auto found = members.find(node.options.name);
    if (found != members.end() && !found->second.pod_cidr.empty())
      return node.environment.pod_range(found->second.pod_cidr);
  }
  // The first member has no record yet at its first start. It will get the first range.
  if (!requested.empty()) return requested;
  const Ipv4Range pool = node.options.cluster_cidr.value_or(cluster::default_cluster_cidr);
  const Ipv4Range own{parse_ipv4(node.options.advertise).value_or(0), 32};
  return node.environment.pod_range(
      cluster::first_free_pod_range(pool, {own}).value_or(pool).to_string());
}

// Lets the controllers publish the certificates that pods and aggregated API servers must trust.
void publish_authorities(const Parts& node, ControlPlaneSetup& setup) {
  setup.root_certificate = [&node] {
    return node.keys ? node.keys->trusted_pem() : node.state->identity().secrets.ca_certificate_pem;
  };
  if (!node.keys) return;
  using controllers::ConfigEntries;
  setup.extension_authentication = [&node](ConfigEntries published) -> Result<ConfigEntries> {
    SHOAL_ASSIGN(const auto client_ca,
                 identity::client_authorities(node.keys->trusted_pem(), node.options));
    return node.keys->front_proxy()->publish(std::move(published), client_ca,
                                             node.comparison->wall());
  };
}

void add_storage_syncs(Parts& node, const SupervisorRef& daemons,
                       std::vector<node::SyncSpec>& syncs) {
  using namespace replicated;
  const agent::AgentSetup& agent = node.agents->own_setup();
  const StorageSetup setup{
      .node = node.options.name,
      .program = runtime::beside_own_executable(step_program),
      .volumes_dir = node.options.volumes_path(),
      .writer = agent.writer,
      .runtime = agent.runtime.ref,
      .clock = &node.clock,
      .reserve = node.images->setup().reserve,
      .is_connected = std::bind_front(&cluster::Cluster::connected, node.cluster.get()),
      .round_trip = std::bind_front(&cluster::Cluster::round_trip, node.cluster.get()),
      .daemons = daemons};
  const auto add = [&](auto make) {
    syncs.emplace_back(make(setup)).area = cluster::Area::storage;
  };
  if (!node.state->self().worker)
    for (const auto make : {monitor_sync, disk_sync, pool_sync, image_sync}) add(make);
  add(mount_sync);
  if (node.options.manage_network) add(port_sync);
}

}  // namespace

Status open_control_plane(Parts& node) {
  const options::Options& options = node.options;
  ControlPlaneSetup setup;
  SHOAL_ASSIGN(setup.scheduler_profiles, api::open_profiles(options));
  setup.api_only = options.api_only;
  setup.node = options.name;
  setup.self = node.state->member();
  setup.replica = node.state.get();
  setup.cache = node.state->cache();
  setup.leadership = &node.state->leadership();
  setup.propose = node.propose();
  setup.members = [&node] { return node.cluster->members(); };
  setup.sampler = node.sampler;
  if (node.keys) setup.api_services = node.api_services;  // without keys, that actor does not run
  setup.api_port = options.listen_api.port;
  setup.serves_dns = options.manage_network;
  setup.service_range = options.service_range;
  setup.disabled_plugins = node.disabled_plugins;
  setup.not_ready_toleration = options.not_ready_toleration;
  setup.unreachable_toleration = options.unreachable_toleration;
  setup.early_replacement = options.early_replacement;
  setup.lease_bound_statefulsets = options.lease_bound_statefulsets;
  setup.tokens = node.tokens;
  setup.metrics = &node.metrics;
  setup.webhooks = node.webhooks;
  publish_authorities(node, setup);
  node.control_plane = std::make_unique<ControlPlane>(std::move(setup));
  return {};
}

Status open_agents(Parts& node) {
  AgentsSetup setup;
  setup.replica = node.state.get();
  setup.catch_up = node.catch_up();
  setup.writer = node.writer();
  setup.tokens.keys = node.tokens;
  if (node.state->self().worker) setup.tokens.upstream = node.writes_actor;
  setup.metrics = &node.metrics;
  setup.image_source = node.images;
  setup.record_event = agent::EventRecorder(node.pod_events);
  if (node.faults)
    setup.find_killing_fault =
        std::bind_front(&chaos::FaultInjector::find_killing_fault, node.faults);
  setup.clock = &node.clock;
  setup.pod_cidr = own_pod_cidr(node);
  setup.address = node.state->self().host;
  setup.facts = node.environment.measure_machine();
  setup.open_runtime = std::bind_front(&Environment::open_runtime, &node.environment);
  SHOAL_ASSIGN(node.agents, Agents::create(node.options, std::move(setup)));
  return {};
}

Status add_bootstrap(Parts& node) {
  node.add(node.control_plane->bootstrap());
  return {};
}

Status add_controllers(Parts& node) {
  node.add(node.control_plane->tree());
  node.state->on_changed([&node](const store::ResourceFilter& changed, Revision) {
    node.control_plane->changed(changed);
  });
  return {};
}

// The programs of external controllers connect to these.
Status add_controller_sessions(Parts& node) {
  const auto setup = node.sessions;
  setup->ask_node = std::bind_front(&cluster::Cluster::ask_controller, node.cluster.get());
  setup->controllers = node.control_plane->controller_actors().setup;
  setup->controllers_supervisor = node.control_plane->controller_actors().supervisor;
  setup->catch_up = node.catch_up();
  setup->is_raft_leader = std::bind_front(&node::State::leads, node.state.get());
  setup->shortage = node.api->shortage;
  if (const auto log = node.api->audit)
    setup->audit = {&log->policy(), [log](api::AuditEvent event) { log->add(std::move(event)); },
                    [&node] { return node.clock.wall(); }};
  node.add(sessions::sessions_tree(setup));
  node.api->extensions = sessions::with_sessions(node.api->extensions, setup, node.clock);
  node.state->on_changed([setup](const store::ResourceFilter& changed, Revision) {
    sessions::notify_sessions(*setup, changed);
  });
  return {};
}

Status add_machine(Parts& node) {
  const node::SyncSetup setup{node.state.get(), node.catch_up(), &node.metrics, node.health};
  const auto address = node.api_address = std::make_shared<network::ApiAddress>();
  address->partly_cut_off = std::bind_front(&cluster::Cluster::partly_cut_off, node.cluster.get());
  address->comparison = node.comparison;
  address->credentials = [&node] {
    // Clients verify a certificate from a file with an authority that this node may not know.
    const bool from_file = !node.options.tls_cert_file.empty();
    return http::ClientOptions{.ca_pem = node.keys->trusted_pem(),
                               .server_name = from_file ? identity::internal_server_name : "",
                               .certificate = node.certificates->client_certificate()};
  };
  std::vector<node::SyncSpec> others;
  if (node.images && node.state->self().worker)
    others.push_back(images::downloads_sync(node.images));
  else if (node.images)
    others.push_back(
        images::copies_sync(node.images, {node.options.name, node.propose(), &node.clock}));
  const SupervisorRef ceph_daemons = make_supervisor_ref();
  if (node.images) add_storage_syncs(node, ceph_daemons, others);
  if (!node.state->self().worker) replicated::measure_pool(node.metrics, node.view(), node.clock);
  SHOAL_ASSIGN(node.syncs, open_syncs(node.options, setup, *node.state, *node.agents, node.clock,
                                      address, std::move(others)));
  if (node.options.manage_network)
    node.state->on_object_changed(api::api_settings_key, address->wake);
  if (!node.options.api_address_command.empty())
    node.state->on_object_changed(network::api_address_lease_key, address->wake);
  node.metrics.gauge_read("shoal_api_address_owned", "Whether this node has the API address",
                          [address] { return address->owns ? 1.0 : 0.0; });
  std::vector<ActorSpec> machine = node.syncs->actors();
  if (node.images && !node.state->self().worker)
    machine.insert(machine.begin(), supervisor("ceph-daemons", {}, {}, ceph_daemons));
  node.add(supervisor("machine", {}, std::move(machine)));
  node.state->on_changed(
      [&node](const store::ResourceFilter& changed, Revision) { node.syncs->changed(changed); });
  return {};
}

Status add_agents(Parts& node) {
  node::State& state = *node.state;
  Agents& agents = *node.agents;
  const NodeName& name = node.options.name;
  node.add(worker<EventsActor>(
      "pod-events", node.pod_events,
      std::make_shared<const EventsSetup>(
          EventsSetup{"kubelet", true, "system:node:" + name, name, &state, node.writer()})));
  node.add(agents.tree());
  const bool simulated = node.options.runtime == options::RuntimeChoice::simulated;
  node.add(worker<SamplerActor>(
      "sampler", node.sampler,
      SamplerSetup{&agents, node.cluster.get(), simulated ? "" : node.options.name}));
  state.on_changed(std::bind_front(&Agents::changed, &agents));
  state.on_applied(
      [&agents](const store::Applied& applied) { agents.notify_simulated(applied.changes); });
  state.on_replaced(
      [&agents, &state] { agents.notify_all_simulated(state.store().snapshot().revision()); });
  node.runs_pods = true;
  return {};
}

}  // namespace shoal::daemon
