#include "actors/cluster/rules/placement.hpp"
#include "actors/controllers/table/controllers.hpp"
#include "node/control_plane/control_plane.hpp"

namespace shoal::node {
namespace {

constexpr const char* scheduler_shard = "scheduler";
constexpr const char* autoscaler_shard = "horizontal-pod-autoscaler-0";

std::function<Result<store::Changes>(store::Resources, Revision, size_t)> changes_of(
    const store::Store& store) {
  return [&store](const store::Resources& wanted, Revision after, size_t examined_max) {
    return store.window().changes_of(wanted, after, examined_max);
  };
}

}  // namespace

ControlPlane::ControlPlane(ControlPlaneSetup setup)
    : setup_(std::move(setup)),
      controllers_(controllers::controllers_tree(rows(), controllers_setup())) {}

std::span<const controllers::ControllerRow> ControlPlane::rows() const {
  if (setup_.api_only) return controllers::api_controllers();
  return setup_.lease_bound_statefulsets ? controllers::controllers_with_lease_bound_sets()
                                         : controllers::all_controllers();
}

ActorSpec ControlPlane::bootstrap() const {
  auto setup = std::make_shared<BootstrapSetup>();
  setup->view = setup_.view;
  setup->propose = setup_.propose;
  setup->done = bootstrapped_;
  setup->leadership = setup_.leadership;
  setup->self = setup_.self;
  setup->storage_class = !setup_.api_only;
  setup->servers = [this] { return api_servers(); };
  return worker<BootstrapActor>("bootstrap", make_ref<BootstrapActor>(),
                                std::shared_ptr<const BootstrapSetup>(std::move(setup)));
}

controllers::ApiServers ControlPlane::api_servers() const {
  controllers::ApiServers servers;
  // The Service has one port for all endpoints. Port 0 stands for one that the kernel has chosen.
  const auto uses_port = [&](const std::string& address) {
    return address.empty() || address.ends_with(":0") ||
           address.ends_with(":" + std::to_string(setup_.api_port));
  };
  auto members = setup_.members();
  std::erase_if(members, [&](const auto& each) { return !uses_port(each.second.api); });
  for (const auto& name : cluster::prefer_unstalled(cluster::live_members(members), members))
    servers.addresses.push_back(members.at(name).host);
  servers.port = setup_.api_port;
  servers.serves_dns = setup_.serves_dns;
  servers.root_certificate = setup_.root_certificate();
  if (setup_.service_range) servers.service_range = *setup_.service_range;
  servers.extension_authentication = setup_.extension_authentication;
  return servers;
}

std::vector<ActorSpec> ControlPlane::tree() const {
  if (setup_.api_only) return {controllers_.spec};
  return {controllers_.spec,
          worker<scheduler::SchedulerActor>("scheduler", scheduler_, scheduler_setup()),
          worker<UsageActor>("usage", make_ref<UsageActor>(), usage_setup()),
          worker<EventsActor>("events", events_,
                              events_setup("default-scheduler", "system:kube-scheduler")),
          worker<EventsActor>("pod-events", pod_events_,
                              events_setup("kubelet", "system:node:" + setup_.node))};
}

cluster::ShardHost ControlPlane::shard_host() {
  cluster::ShardHost host;
  for (const auto& row : rows()) {
    for (uint32_t shard = 0; shard < row.shards; ++shard) host.shards.push_back(row.shard(shard));
  }
  if (!setup_.api_only) host.shards.push_back(scheduler_shard);
  auto notify = [this] {
    controllers_.changed();
    (void)scheduler_.send(scheduler::Changed{});
  };
  host.start = [this, notify](const std::string& shard) {
    if (hosted_.add(shard)) notify();
  };
  host.stop = [this, notify](const std::string& shard) {
    if (hosted_.remove(shard)) notify();
  };
  return host;
}

void ControlPlane::changed(const store::Resources& of) const {
  static const auto scheduled = scheduler::SchedulerActor::watched_resources();
  controllers_.changed(of);
  if (scheduled.meet(of)) (void)scheduler_.send(scheduler::Changed{});
}

std::shared_ptr<const controllers::ControllersSetup> ControlPlane::controllers_setup() const {
  auto setup = std::make_shared<controllers::ControllersSetup>();
  setup->tokens = setup_.tokens;
  setup->usage = [this] { return usage_.load(); };
  setup->metrics = setup_.metrics;
  setup->node = setup_.node;
  setup->view = setup_.view;
  setup->cache = setup_.cache;
  setup->changes = changes_of(*setup_.store);
  setup->propose = setup_.propose;
  setup->hosts = [this](std::string_view shard) { return hosted_.has(shard); };
  setup->webhooks = setup_.webhooks;
  setup->disabled_plugins = setup_.disabled_plugins;
  setup->not_ready_toleration = setup_.not_ready_toleration;
  setup->unreachable_toleration = setup_.unreachable_toleration;
  setup->early_replacement = setup_.early_replacement;
  if (const auto* leadership = setup_.leadership)
    setup->has_leader = [leadership] { return leadership->leader() != MemberId(); };
  return setup;
}

std::shared_ptr<const scheduler::SchedulerSetup> ControlPlane::scheduler_setup() const {
  auto setup = std::make_shared<scheduler::SchedulerSetup>();
  setup->metrics = setup_.metrics;
  setup->node = setup_.node;
  setup->shard = scheduler_shard;
  setup->profiles = setup_.scheduler_profiles;
  setup->view = setup_.view;
  setup->cache = setup_.cache;
  setup->changes = changes_of(*setup_.store);
  setup->propose = setup_.propose;
  setup->hosts = [this](std::string_view shard) { return hosted_.has(shard); };
  setup->report = [events = events_](std::vector<scheduler::PodReport> reports) {
    (void)events.send(PodReports{std::move(reports)});
  };
  return setup;
}

std::shared_ptr<const UsageSetup> ControlPlane::usage_setup() const {
  auto setup = std::make_shared<UsageSetup>();
  setup->view = setup_.view;
  setup->hosts_autoscalers = [this] { return hosted_.has(autoscaler_shard); };
  setup->collect = setup_.collect_samples;
  setup->ask_adapter = setup_.ask_adapter;
  setup->publish = [this](usage::Table table) {
    usage_ = std::make_shared<const usage::Table>(std::move(table));
  };
  return setup;
}

std::shared_ptr<const EventsSetup> ControlPlane::events_setup(std::string component,
                                                              std::string user) const {
  auto setup = std::make_shared<EventsSetup>();
  setup->of_machine = component == "kubelet";
  setup->component = std::move(component);
  setup->user = std::move(user);
  setup->host = setup_.node;
  setup->view = setup_.view;
  setup->propose = setup_.propose;
  return setup;
}

}  // namespace shoal::node
