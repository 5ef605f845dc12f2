#pragma once
// Parts contains everything that the services of a node have created. A service may use the parts
// of the services above it in the table; closures may also use later ones, once the actors run. A
// part stays null if its service does not run on this node.

#include <atomic>
#include <functional>
#include <memory>
#include <vector>

#include "actors/api/server/api_tree.hpp"
#include "actors/cluster/keys/keys_actor.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "node/api/api_listeners.hpp"
#include "node/api/inspection/timeline.capnp.hpp"
#include "node/base/sync/sync.hpp"
#include "node/daemon/control_plane/control_plane.hpp"
#include "node/daemon/hosting/streams/pod_streams.hpp"
#include "node/daemon/services/environment.hpp"
#include "storage/replica/write_journal.hpp"

namespace shoal::api {
class WorkerListener;
}
namespace shoal::chaos {
class FaultInjector;
}
namespace shoal::http {
class Forwarder;
}
namespace shoal::images {
class ClusterImages;
}
namespace shoal::network {
struct ApiAddress;
}
namespace shoal::sessions {
struct SessionsSetup;
}

namespace shoal::daemon {

class CrashHistory;

struct Parts {
  Parts(options::Options node_options, Environment& node_environment)
      : options(std::move(node_options)), environment(node_environment) {}

  // Appends actors to the node's supervision tree.
  void add(ActorSpec actor) { tree.push_back(std::move(actor)); }
  void add(std::vector<ActorSpec> actors);
  std::function<objects::View()> view() const;
  replica::CatchUp catch_up() const { return {raft, state->gate(), clock}; }
  // Returns a function that runs a job after a delay, on the thread of the timers.
  std::function<void(Duration, std::function<void()>)> later() const;
  // Returns a proposer that refuses to create objects while a disk is low on space.
  replica::Proposer propose();
  // Returns the handle for the node's own writes. A worker sends them to a replica.
  node::NodeWriter writer() {
    return state->self().worker ? node::NodeWriter(writes_actor) : propose();
  }
  // Describes the node that is low on disk space, for disk_pressure::refusal(); empty: none.
  std::string shortage() const;

  options::Options
      options;  // constant once the role of the node is known, before any part uses them
  Environment& environment;
  const Clock& clock = environment.clock();
  metrics::Registry metrics;
  const std::shared_ptr<node::HealthBoard> health = std::make_shared<node::HealthBoard>();
  replica::WriteJournal writes{clock};
  std::atomic<bool> stopping{false};
  std::atomic<bool> runs_pods{false};

  // These exist before their actors, so that any service can send messages to them.
  Ref<replica::RaftActor::Mail> raft = make_ref<replica::RaftActor>();
  replica::ProposerRef proposer = make_ref<replica::ProposerActor>(8192);
  node::WritesRef writes_actor{std::make_shared<Mailbox>(16384)};
  EventsRef pod_events = make_ref<EventsActor>();
  Ref<keys::KeysActor::Mail> keys_actor = make_ref<keys::KeysActor>();
  Ref<cluster::SamplerMail> sampler{std::make_shared<Mailbox>()};
  Ref<aggregator::AvailabilityMail> api_services{std::make_shared<Mailbox>()};
  Ref<api::TimelineMail> timeline{std::make_shared<Mailbox>(64)};
  api::ApiActors api_actors = api::make_api_actors(environment.system_options().threads);

  std::shared_ptr<CrashHistory> crashes;
  api::DisabledPlugins disabled_plugins;
  // It is also the clock by which the node renews its own certificates.
  std::shared_ptr<cluster::PeerComparison> comparison;
  std::unique_ptr<node::State> state;
  std::unique_ptr<identity::ClusterKeys> keys;
  std::shared_ptr<const api::Tokens> tokens;
  std::unique_ptr<identity::NodeCertificates> certificates;
  std::shared_ptr<IoLoop> webhook_loop;
  webhook::Webhooks webhooks;
  std::shared_ptr<sessions::SessionsSetup> sessions;
  std::shared_ptr<chaos::FaultInjector> faults;
  std::unique_ptr<cluster::Cluster> cluster;
  std::unique_ptr<ControlPlane> control_plane;
  std::shared_ptr<images::ClusterImages> images;
  std::unique_ptr<Agents> agents;
  std::unique_ptr<node::Syncs> syncs;
  std::unique_ptr<node::Syncs> backups;
  std::shared_ptr<network::ApiAddress> api_address;
  std::shared_ptr<http::Proxy> proxy;
  std::unique_ptr<PodStreams> streams;
  std::shared_ptr<api::ApiSetup> api;  // services may add to it until the actors run
  std::shared_ptr<http::Responder> responder;
  std::vector<ActorSpec> tree;  // until the actors run
  std::unique_ptr<System> system;
  std::unique_ptr<api::ApiListeners> listeners;
  // A worker has these instead of `listeners`.
  std::shared_ptr<api::WorkerListener> kubelet_port;  // may be null
  std::shared_ptr<http::Forwarder> api_relay;
};

}  // namespace shoal::daemon
