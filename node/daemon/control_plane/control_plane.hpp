#pragma once
// ControlPlane is the part of a node that acts on the objects stored by the API. It creates these
// branches of the supervision tree and notifies them when the state has changed:
//   bootstrap    creates the objects that every cluster needs
//   controllers  one branch for each controller of the table
//   scheduler
//   usage        measures the pods of autoscalers
//   events       writes the reports of the scheduler as core/v1 Events
// Shards of the controllers and the scheduler are idle unless this node hosts them. Thread safe
// once its actors are running; it must outlive them.

#include <atomic>
#include <functional>
#include <memory>
#include <vector>

#include "actors/cluster/context/cluster.hpp"
#include "actors/controllers/bootstrap/bootstrap.hpp"
#include "actors/controllers/runner/controllers_tree.hpp"
#include "actors/scheduler/runner/scheduler_actor.hpp"
#include "node/daemon/control_plane/bootstrap_actor.hpp"
#include "node/daemon/control_plane/events_actor.hpp"
#include "node/daemon/control_plane/usage_actor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::daemon {

// The dependencies of the control plane on the rest of the node. All functions may be called from
// any thread and must not block.
struct ControlPlaneSetup {
  NodeName node;
  MemberId self;
  const objects::LocalReplica* replica = nullptr;
  std::shared_ptr<objects::Cache> cache;
  const replica::Leadership* leadership = nullptr;
  replica::Proposer propose;
  // The addresses of the API for pods: all live members, with this port and CA certificate.
  std::function<cluster::Members()> members;
  uint16_t api_port = 0;
  std::function<std::string()> root_certificate;
  std::optional<Ipv4Range> service_range;                         // for a new cluster
  std::shared_ptr<const scheduler::Profiles> scheduler_profiles;  // null: the default profile
  api::DisabledPlugins disabled_plugins;
  Duration not_ready_toleration = std::chrono::minutes(5);
  Duration unreachable_toleration = std::chrono::minutes(5);
  Duration early_replacement = std::chrono::seconds(3);
  controllers::CompleteEntries extension_authentication;  // see ApiServers
  bool lease_bound_statefulsets = false;
  bool serves_dns = false;  // see ApiServers
  webhook::Webhooks webhooks;
  Ref<cluster::SamplerMail> sampler;
  Ref<aggregator::AvailabilityMail> api_services;  // see UsageSetup
  std::shared_ptr<const api::Tokens> tokens;       // null: controllers cannot issue any
  metrics::Registry* metrics = nullptr;            // null: no metrics
  // Run only the controllers that are a part of the API server in Kubernetes, and no scheduler.
  bool api_only = false;
};

class ControlPlane {
 public:
  explicit ControlPlane(ControlPlaneSetup setup);

  ActorSpec bootstrap() const;
  std::vector<ActorSpec> tree() const;
  const controllers::ControllersTree& controller_actors() const { return controllers_; }
  // The PlacementActor uses the result to start and stop shards on this node.
  const std::shared_ptr<cluster::HostedShards>& shards() const { return hosted_; }
  // Call this when the local replica has applied changes of these kinds.
  void changed(const store::ResourceFilter& of) const;
  // Whether a new cluster has the objects that it needs.
  bool bootstrapped() const { return *bootstrapped_; }

 private:
  std::span<const controllers::ControllerRow> rows() const;
  std::shared_ptr<cluster::HostedShards> make_shards() const;
  controllers::ApiServers api_servers() const;
  std::shared_ptr<const controllers::ControllersSetup> controllers_setup() const;
  std::shared_ptr<const scheduler::SchedulerSetup> scheduler_setup() const;
  std::shared_ptr<const UsageSetup> usage_setup() const;
  std::shared_ptr<const EventsSetup> events_setup() const;

  ControlPlaneSetup setup_;
  mutable LatestUsage usage_;
  std::shared_ptr<std::atomic<bool>> bootstrapped_ = std::make_shared<std::atomic<bool>>(false);
  scheduler::SchedulerRef scheduler_ = make_ref<scheduler::SchedulerActor>();
  EventsRef events_ = make_ref<EventsActor>();
  controllers::ControllersTree controllers_;
  const std::shared_ptr<cluster::HostedShards> hosted_ = make_shards();
};

}  // namespace shoal::daemon
