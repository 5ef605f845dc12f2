#include "node/daemon/hosting/agents.hpp"

#include <unistd.h>

#include <climits>
#include <cstdio>
#include <set>

#include "actors/routing/node_label.hpp"
#include "actors/runtime/services/blocking_pool.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/policy_gate.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "node/agent/resources/eviction/victims.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/resources/node_shutdown.hpp"
#include "node/daemon/hosting/pod_folders.hpp"
#include "node/guard/fencing/lease_actor.hpp"
#include "node/guard/memory_folder.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/runtime/cri/cri_runtime.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/node_labels.hpp"
#include "storage/replica/outbox.hpp"

namespace shoal::daemon {
namespace {

// The address ranges of simulated nodes must not overlap with those of real nodes or of simulated
// nodes on other hosts: 10.(128 + i / 256).(i % 256).0/24.
std::string simulated_cidr(const std::string& host_cidr, uint32_t n) {
  // Below 10.244, where the ranges of real nodes begin.
  constexpr uint32_t hosts = 56, nodes_of_host = 512;
  unsigned a = 0, b = 0, c = 0;
  (void)std::sscanf(host_cidr.c_str(), "%u.%u.%u.", &a, &b, &c);
  uint32_t i = (a == 127 ? b : c) % hosts * nodes_of_host + n;
  return "10." + std::to_string(128 + i / 256 % 128) + "." + std::to_string(i % 256) + ".0/24";
}

std::shared_ptr<agent::AgentSetup> common_setup(const options::Options& options,
                                                const AgentsSetup& common) {
  auto setup = std::make_shared<agent::AgentSetup>();
  setup->node = options.name;
  setup->replica = common.replica;
  setup->catch_up = common.catch_up;
  setup->writer = common.writer;
  setup->tokens = common.tokens;
  setup->image_source = common.image_source;
  setup->facts = common.facts;
  setup->facts.hostname = options.name;
  if (!options.zone.empty())
    setup->facts.labels.emplace_back("topology.kubernetes.io/zone", options.zone);
  if (!common.writer.on_worker()) setup->facts.labels.emplace_back(core::control_plane_label, "");
  if (options.serves_ingress())
    setup->facts.labels.emplace_back(routing::ingress_node_label, "true");
  for (const auto& [port, secure] : options.gateway_ports)
    setup->facts.labels.emplace_back(routing::port_label(secure, port), "true");
  const options::Registration& registration = options.registration;
  std::ranges::copy(registration.labels, std::back_inserter(setup->facts.labels));
  for (const auto& [key, value, effect] : registration.taints)
    setup->facts.taints.push_back({key, value, effect});
  setup->facts.provider_id = registration.provider_id;
  setup->facts.pods = registration.pods_max;
  setup->routes_services = options.manage_network;
  if (options.manage_network) setup->policy_gate = std::make_shared<agent::PolicyGate>();
  setup->facts.internal_ip = common.address;
  setup->facts.kubelet_port = options.listen_kubelet.port;
  setup->pods_dir = pods_folder(options);
  setup->volumes_dir = options.volumes_path();
  setup->pod_cidr = common.pod_cidr;
  setup->publish_pod_cidr = !common.pod_cidr.starts_with("127.");
  setup->cluster_dns = options.cluster_dns;
  return setup;
}

Result<std::shared_ptr<runtime::Driver>> open_driver(const options::Options& options,
                                                     const agent::AgentSetup& setup) {
  // The kernel should kill any container before this process. This needs CAP_SYS_RESOURCE.
  shim::write_file("/proc/self/oom_score_adj", "-999");
  if (options.runtime == options::RuntimeChoice::process) {
    log_info("pods_are_not_isolated", {{"runtime", "process"}});
    return runtime::open_process_driver(
        {.pool = setup.pool,
         .pods_dir = setup.pods_dir,
         .hidden_paths = {options.data_dir, options.volumes_path()}});
  }
  const options::ContainerOptions& containers = options.containers;
  const uint32_t plain_header_bytes = options.vxlan ? network::vxlan_header_bytes : 0;
  const uint32_t pod_mtu = network::pod_mtu(
      options.advertise, options.encrypt ? network::tunnel_header_bytes : plain_header_bytes);
  return runtime::open_cri_driver(
      {.pool = setup.pool,
       .socket = containers.socket,
       .node = setup.node,
       .pods_dir = setup.pods_dir,
       .logs_dir = containers.pod_logs_dir,
       .seccomp_dir = options.data_dir + "/seccomp",
       .cni_config_dir = containers.cni_config_dir,
       .addresses_dir = options.data_dir + "/pod-addresses",
       .pod_cidr = setup.pod_cidr,
       .pod_mtu = pod_mtu,
       .pull_timeout = containers.pull_timeout,
       .images = {containers.image_gc_threshold_percent, containers.image_gc_age},
       .image_source = setup.image_source,
       .registries_dir = options.data_dir + "/registries",
       .pause_program = runtime::beside_own_executable("shoal-pause"),
       .cgroup_driver = containers.cgroup_driver,
       .on_call = [metrics = setup.metrics](std::string_view method, Duration took, bool ok) {
         if (metrics) metrics->runtime_call(method, took, ok);
       }});
}

// Without root, cgroups cannot be created, so pods have no limits.
agent::Machine machine_of(const options::Options& options) {
  return {options.resources,
          pods_folder(options),
          geteuid() == 0 ? "/" + options.cgroup_root + "/kubepods" : "",
          options.containers.cgroup_driver,
          options.data_dir,
          options.runtime == options::RuntimeChoice::cri ? cri_folder(options) : ""};
}

// The cgroup of all pods may use what is not reserved. The scheduler also leaves room for the hard
// thresholds, so that pods are evicted before the kernel has to kill them.
Status manage_resources(const options::Options& options, agent::AgentSetup& setup) {
  using api::Quantity;
  agent::Machine machine = machine_of(options);
  const agent::Reserved& reserved = options.resources.reserved;
  agent::NodeFacts& facts = setup.facts;
  const auto kept_free = [&](int64_t bytes, agent::Signal signal, const Quantity& capacity) {
    return Quantity::bytes(bytes) +
           Quantity::bytes(machine.policy.hard[signal].of(capacity.value()));
  };
  facts.reserved_cpu = Quantity::milli(reserved.cpu_milli);
  facts.reserved_memory = kept_free(reserved.memory_bytes, agent::Signal::memory, facts.memory);
  facts.reserved_storage =
      kept_free(reserved.storage_bytes, agent::Signal::node_bytes, facts.ephemeral_storage);
  const int64_t pids = agent::pid_capacity();
  for (const auto& [name, kept, capacity] :
       {std::tuple("cpu", facts.reserved_cpu, facts.cpu),
        {"memory", facts.reserved_memory, facts.memory},
        {"ephemeral-storage", facts.reserved_storage, facts.ephemeral_storage},
        {"pid", Quantity::of(reserved.pids), Quantity::of(pids)}})
    if (kept.sign() > 0 && kept >= capacity)
      return {Code::invalid, "--system-reserved and --eviction-hard leave no " + std::string(name) +
                                 " for pods; this node has " + capacity.to_string()};
  machine.pods_limits = agent::cgroup_limits(facts.cpu - facts.reserved_cpu, {},
                                             facts.memory - Quantity::bytes(reserved.memory_bytes));
  machine.pods_limits.pids_limit = pids - reserved.pids;
  setup.machine = std::make_shared<const agent::Machine>(std::move(machine));
  setup.measuring = make_serial_executor(*setup.pool, "measuring");
  // It has one thread. A pod with very many files delays the figures of all pods.
  setup.counting_files = make_serial_executor(*setup.pool, "counting-files");
  // Threads start on demand, and a kind gets a third. A node has too few pods to fill that.
  setup.volume_pool = make_blocking_pool(3 * agent::pods_per_node_max);
  setup.volume_calls = make_grouped_executor(*setup.volume_pool, "volume-calls");
  setup.shutdown = std::make_shared<agent::NodeShutdown>();
  return {};
}

// Makes the agent respect leases, and returns the actor that renews them.
ActorSpec fence_pods(agent::AgentSetup& setup) {
  const auto cgroup =
      setup.cgroup_parent.empty() ? "" : setup.cgroup_parent + agent::lease_bound_cgroup;
  auto leases = std::make_shared<guard::PodLeases>(cgroup, setup.machine->driver);
  setup.check_lease = [leases](const Uid& pod) { return leases->check(pod); };
  return worker<guard::LeaseActor>(
      "leases", make_ref<guard::LeaseActor>(),
      guard::LeaseSetup{setup.node, setup.replica, setup.catch_up, leases});
}

// With 0, the node keeps the size of this machine.
void set_simulated_size(agent::AgentSetup& setup, int64_t cpus) {
  if (cpus == 0) return;
  setup.facts.cpu = api::Quantity::of(cpus);
  setup.facts.memory = api::Quantity::bytes(cpus * (int64_t{8} << 30));
}

}  // namespace

Status choose_runtime(options::Options& options) {
  using enum options::RuntimeChoice;
  if (options.runtime == simulated) return {};
  const auto exists = [](const std::string& path) { return access(path.c_str(), F_OK) == 0; };
  const bool used_cri = exists(cri_folder(options));
  if (!options.runtime_given && (used_cri || exists(options.data_dir + "/pods")))
    options.runtime = used_cri ? cri : process;
  if (has_sandboxes(options, options.runtime == cri ? process : cri))
    return {Code::invalid,
            "this node still has pods of its previous runtime. Start it without --runtime, and "
            "remove all its pods before you change the runtime"};
  if (options.runtime != options::RuntimeChoice::cri) return {};
  const std::string instead =
      ", or pass --runtime process to run pods without isolation, as programs of this host";
  if (geteuid() != 0) return {Code::invalid, "containers need root. Run shoald as root" + instead};
  SHOAL_TRY(check_kubelet_folder(options));
  // A node that has run containers waits for containerd, because the cluster may need its replica.
  const options::ContainerOptions& containers = options.containers;
  if (options.runtime_given || used_cri || exists(containers.socket)) return {};
  return {Code::invalid, "containerd is not running: " + containers.socket +
                             " does not exist. Install and start it (on Debian: apt-get install "
                             "containerd containernetworking-plugins), set --cri-socket" +
                             instead};
}

void make_room_to_start(const options::Options& options) {
  if (options.runtime == options::RuntimeChoice::simulated) return;
  const agent::Machine machine = machine_of(options);
  if (!machine.is_disk_full()) return;
  char memory_folder[PATH_MAX];
  guard::make_memory_folder((options.data_dir + "/guard").c_str(), memory_folder,
                            sizeof memory_folder);
  for (const Uid& pod : machine.make_room_to_start(memory_folder))
    log_warning("evicted_from_full_disk", {{"pod", pod}});
}

Result<std::vector<ActorSpec>> open_containers(const options::Options& options,
                                               agent::AgentSetup& setup) {
  SHOAL_TRY(claim_folders(options));
  setup.node_resolver = agent::parse_resolv_conf(shim::read_resolv_conf(options.resolv_conf));
  SHOAL_ASSIGN(const auto driver, open_driver(options, setup));
  setup.runtime = runtime::runtime_of(driver);
  if (options.runtime == options::RuntimeChoice::cri)
    setup.drivers = std::make_shared<plugins::PodRequests>();
  // Without networks of their own, the nodes of a local cluster share the machine's ports.
  bool own_network = setup.runtime.capabilities.pod_network;
  if (!setup.runtime.capabilities.images)
    setup.host_ports =
        std::make_shared<agent::HostPorts>(own_network ? "0.0.0.0" : setup.facts.internal_ip);
  // A pod with large volumes delays the pods of its own namespace.
  setup.files = make_grouped_executor(*setup.pool, "pod-files");
  setup.changing_groups = make_grouped_executor(*setup.pool, "changing-groups");
  // Pods with certificates can fill this queue, but its jobs only compute.
  setup.generating_keys = make_serial_executor(*setup.pool, "pod-keys");
  setup.cgroup_parent = machine_of(options).pods_cgroup;
  SHOAL_TRY(manage_resources(options, setup));
  setup.static_pods = std::make_shared<agent::StaticPods>(options.pod_manifest_path);
  return std::vector{fence_pods(setup)};
}

Agents::~Agents() = default;

Result<std::unique_ptr<Agents>> Agents::create(const options::Options& options,
                                               AgentsSetup common) {
  std::unique_ptr<Agents> agents(new Agents());
  auto setup = common_setup(options, common);
  setup->record_event = common.record_event;
  setup->find_killing_fault = common.find_killing_fault;
  if (common.metrics) setup->metrics = std::make_shared<agent::AgentMetrics>(*common.metrics);
  agents->own_ = {setup, agent::make_agent()};
  SHOAL_ASSIGN(agents->runtime_actors_, common.open_runtime(*setup));
  if (!setup->runtime.ref) {
    set_simulated_size(*setup, options.simulated_cpus);
    auto own = agent::make_simulated_node(*setup, options.name, common.pod_cidr, *common.clock);
    agents->own_ = {own.setup, own.agent};
  } else if (options.manage_network) {
    setup->own_ports = options.own_ports();
  }
  auto host = *setup;
  host.record_event = {};
  host.write_permits = std::make_shared<agent::WritePermits>(replica::proposals_in_flight_max / 2);
  host.drivers = nullptr;
  host.facts.kubelet_port = 0;
  host.facts.taints.clear();
  host.facts.provider_id.clear();
  set_simulated_size(host, options.simulated_cpus);
  std::erase_if(host.facts.labels, [&](const auto& label) {
    return routing::is_ingress_label(label.first) || label.first == core::control_plane_label ||
           options.registration.labels.contains(label.first);
  });
  for (uint32_t n = 0; n < options.simulated_nodes; ++n) {
    auto name = options.name + "-sim-" + std::to_string(n);
    auto made =
        agent::make_simulated_node(host, name, simulated_cidr(common.pod_cidr, n), *common.clock);
    agents->simulated_.push_back({made.setup, made.agent});
    agents->simulated_by_name_[name] = made.agent;
  }
  return agents;
}

std::vector<ActorSpec> Agents::tree() {
  auto children = agent::agent_children(own_.setup, own_.agent);
  std::ranges::copy(runtime_actors_, std::back_inserter(children));
  if (simulated_.empty()) return children;
  std::vector<ActorSpec> pretended;
  for (auto& node : simulated_) pretended.push_back(agent::simulated_node(node.setup, node.agent));
  children.push_back(supervisor("simulated", {}, std::move(pretended)));
  return children;
}

std::vector<runtime::RuntimeRef> Agents::runtimes() const {
  std::vector all{own_.setup->runtime.ref};
  for (const auto& node : simulated_) all.push_back(node.setup->runtime.ref);
  return all;
}

void Agents::stop_pods(const Clock& clock) const {
  const auto& machine = own_.setup->machine;
  if (!machine || machine->policy.shutdown_grace_max == Duration::zero()) return;
  log_info("stopping_pods");
  const Duration timeout = agent::shutdown_time_max(machine->policy.shutdown_grace_max);
  if (own_.setup->shutdown->run(clock.mono(), timeout))
    log_info("pods_stopped");
  else
    log_warning("pods_not_stopped_in_time");
}

void Agents::changed(const store::ResourceFilter& of, Revision revision) const {
  static const auto watched = agent::watched_resources();
  if (!watched.meet(of)) return;
  (void)own_.agent.send(agent::Changed{revision});
}

void Agents::notify_simulated(const std::vector<store::Change>& changes) const {
  if (simulated_.empty()) return;
  constexpr std::string_view nodes_prefix = "/nodes/";
  std::set<std::string_view> affected;
  for (const auto& change : changes) {
    const std::string_view key = change.key();
    if (key.starts_with(nodes_prefix)) affected.insert(key.substr(nodes_prefix.size()));
    for (const auto& [index, value] : (change.after ? change.after : change.before)->indexes)
      if (index == "node") affected.insert(value);
  }
  for (const auto node : affected)
    if (const auto found = simulated_by_name_.find(node); found != simulated_by_name_.end())
      (void)found->second.send(agent::Changed{changes.back().revision});
}

void Agents::notify_all_simulated(Revision revision) const {
  for (const auto& node : simulated_) (void)node.agent.send(agent::Changed{revision});
}

Uid Agents::runtime_uid(const Uid& in_api) const {
  return own_.setup->static_pods ? own_.setup->static_pods->runtime_uid(in_api) : in_api;
}

std::function<Uid(const Uid&)> Agents::api_uids() const {
  return
      [pods = own_.setup->static_pods](const Uid& uid) { return pods ? pods->api_uid(uid) : uid; };
}

const agent::AgentRef* Agents::find(const std::string& node) const {
  if (own_.setup->node == node) return &own_.agent;
  const auto found = simulated_by_name_.find(node);
  return found == simulated_by_name_.end() ? nullptr : &found->second;
}

agent::AgentSetups Agents::setups() const {
  agent::AgentSetups all;
  all.emplace(own_.setup->node, own_.setup);
  for (const auto& hosted : simulated_) all.emplace(hosted.setup->node, hosted.setup);
  return all;
}

std::shared_ptr<const agent::AgentSetup> Agents::setup_of(const std::string& node) const {
  if (own_.setup->node == node) return own_.setup;
  for (const auto& hosted : simulated_)
    if (hosted.setup->node == node) return hosted.setup;
  return nullptr;
}

}  // namespace shoal::daemon
