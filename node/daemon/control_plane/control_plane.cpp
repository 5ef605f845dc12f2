#include "node/daemon/control_plane/control_plane.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/controllers/table/controllers.hpp"

namespace shoal::daemon {
namespace {

constexpr const char* scheduler_shard = "scheduler";
constexpr const char* autoscaler_shard = "horizontal-pod-autoscaler-0";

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
  setup->replica = setup_.replica;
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
          worker<EventsActor>("events", events_, events_setup())};
}

std::shared_ptr<cluster::HostedShards> ControlPlane::make_shards() const {
  std::vector<std::string> all;
  std::vector<Notifier> runners;
  for (const auto& row : rows())
    for (uint32_t shard = 0; shard < row.shards; ++shard) all.push_back(row.shard(shard));
  for (const auto& shard : controllers_.shards)
    runners.emplace_back(shard.ref, controllers::Changed{});
  if (!setup_.api_only) {
    all.push_back(scheduler_shard);
    runners.emplace_back(scheduler_, scheduler::Changed{});
  }
  return std::make_shared<cluster::HostedShards>(std::move(all), std::move(runners));
}

void ControlPlane::changed(const store::ResourceFilter& of) const {
  static const auto scheduled = scheduler::SchedulerActor::watched_resources();
  controllers_.changed(of);
  if (of == store::ResourceFilter::all() || (scheduled.meet(of) && hosted_->has(scheduler_shard)))
    (void)scheduler_.send(scheduler::Changed{});
}

std::shared_ptr<const controllers::ControllersSetup> ControlPlane::controllers_setup() const {
  auto setup = std::make_shared<controllers::ControllersSetup>();
  setup->tokens = setup_.tokens;
  setup->usage = [this] { return usage_.get(); };
  setup->metrics = setup_.metrics;
  setup->node = setup_.node;
  setup->replica = setup_.replica;
  setup->cache = setup_.cache;
  setup->propose = setup_.propose;
  setup->hosts = [this](std::string_view shard) { return hosted_->has(shard); };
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
  setup->replica = setup_.replica;
  setup->cache = setup_.cache;
  setup->propose = setup_.propose;
  setup->hosts = [this](std::string_view shard) { return hosted_->has(shard); };
  setup->events = events_;
  return setup;
}

std::shared_ptr<const UsageSetup> ControlPlane::usage_setup() const {
  auto setup = std::make_shared<UsageSetup>();
  setup->replica = setup_.replica;
  setup->hosts_autoscalers = [this] { return hosted_->has(autoscaler_shard); };
  setup->sampler = setup_.sampler;
  setup->api_services = setup_.api_services;
  setup->latest = &usage_;
  return setup;
}

std::shared_ptr<const EventsSetup> ControlPlane::events_setup() const {
  auto setup = std::make_shared<EventsSetup>();
  setup->component = "default-scheduler";
  setup->user = "system:kube-scheduler";
  setup->host = setup_.node;
  setup->replica = setup_.replica;
  setup->writer = setup_.propose;
  return setup;
}

}  // namespace shoal::daemon
