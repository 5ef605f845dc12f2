// The services that keep a node's state and replicate it.

#include <algorithm>

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/feed/receiver.hpp"
#include "actors/cluster/identity/cluster_epoch.hpp"
#include "actors/cluster/identity/note_files.hpp"
#include "actors/feed/feed_actor.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "node/api/health.hpp"
#include "node/api/sessions/setup.hpp"
#include "node/base/state/cache_actor.hpp"
#include "node/daemon/services/crash_history.hpp"
#include "node/daemon/services/exits.hpp"
#include "node/daemon/services/services.hpp"
#include "node/identity/credentials.hpp"
#include "node/operations/chaos/injector/injector.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/replica/outbox.hpp"
#include "storage/replica/scrub_actor.hpp"

namespace shoal::daemon {
namespace {

// Small, because a witness sends no entries to others.
constexpr size_t witness_cache_bytes = 1u << 20;

// How much longer than by default a node waits for answers.
Duration extra_patience(const options::Options& options) {
  const replica::RaftTiming usual;
  return options.election_timeout - usual.tick * usual.election_ticks;
}

replica::RaftTiming raft_timing(const options::Options& options) {
  replica::RaftTiming timing;
  const auto ticks = static_cast<int>((options.election_timeout - 1ns) / timing.tick) + 1;
  timing.election_retry_ms = timing.election_retry_ms * ticks / timing.election_ticks;
  timing.election_ticks = ticks;
  timing.disk_stall += extra_patience(options);
  return timing;
}

// A witness has none of these.
void connect_to_state(Parts& node, cluster::ClusterSetup& setup) {
  setup.catch_up = node.catch_up();
  if (!node.options.api_only) setup.sampler = node.sampler;
  setup.writes = &node.writes;
  setup.rebuild = std::bind_front(&Environment::rebuild, &node.environment);
  setup.change_role = std::bind_front(&Environment::change_role, &node.environment);
  setup.metrics = &node.metrics;
  setup.retention.history = node.options.history;
  setup.retention.events = node.options.event_ttl;
}

void connect_to_control_plane(Parts& node, cluster::ClusterSetup& setup) {
  setup.shards = node.control_plane->shards();
  // If the mailbox is full, the message is destroyed, and its reply reports the error.
  setup.read_journal = [actor = node.timeline](const journal::Read& read) {
    (void)actor.send(read);
  };
}

void connect_to_keys(Parts& node, cluster::ClusterSetup& setup) {
  setup.keys_actor = node.keys_actor;
  setup.data_key = std::bind_front(&identity::ClusterKeys::data_key, node.keys.get());
  setup.rotated_keys = std::bind_front(&identity::ClusterKeys::rotated_keys, node.keys.get());
  setup.kubeconfig = [&node](int64_t seconds, const std::string& server) -> Result<std::string> {
    SHOAL_TRY(node.comparison->check_clock());
    SHOAL_ASSIGN(const auto signer, node.keys->authority());
    const options::Options named =
        identity::with_api_names(node.options, api::api_settings_of(node.state->view()));
    return identity::issue_kubeconfig(signer, node.keys->trusted_pem(), named, seconds, server,
                                      true_clock_of(node.clock).wall());
  };
}

}  // namespace

Status open_state(Parts& node) {
  node.comparison = std::make_shared<cluster::PeerComparison>(node.options.name, node.clock);
  SHOAL_ASSIGN(node.state, node.environment.open_state(node.metrics));
  if (const auto held = node.state->disk().held_at())
    log_error(
        "replica_held",
        {{"entry", held}, {"deaths", replica::apply_deaths_max}, {"reason", api::why_held(held)}});
  return {};
}

Status check_cluster_epoch(Parts& node) {
  node::State& state = *node.state;
  const ClusterEpoch epoch = cluster::cluster_epoch_of(state.disk().log(), state.store());
  const std::string data_key = node.keys ? node.keys->data_key() : "";  // a worker has none
  const std::string& data_dir = node.options.data_dir;
  auto late_check = cluster::check_cluster_epoch(
      state.identity(), data_key, state.self(), epoch,
      std::bind_front(exit_former_member, data_dir, state.self().worker));
  if (late_check.status().code() == Code::gone)
    cluster::save_removal_note(data_dir, late_check.status());
  SHOAL_TRY(late_check.status());
  node.add(std::move(*late_check));
  return {};
}

Status open_links(Parts& node) {
  node::State& state = *node.state;
  cluster::ClusterSetup setup;
  setup.identity = state.identity();
  setup.self = state.self();
  setup.cluster_cidr = node.options.cluster_cidr;
  setup.worker_simulated_nodes_max = node.options.worker_simulated_nodes_max;
  setup.extra_patience = extra_patience(node.options);
  setup.clock = &node.clock;
  setup.comparison = node.comparison;
  setup.disk = &state.disk();
  setup.raft = node.raft;
  setup.proposer = node.proposer;
  setup.leadership = &state.leadership();
  setup.system = node.system.get();
  setup.disk_space = std::bind_front(&Environment::disk_space, &node.environment);
  setup.disk_limits = node.options.disk_limits;
  setup.hash_every = node.environment.tuning().hash_every;
  setup.spread_after = node.environment.tuning().spread_after;
  if (!node.options.witness) connect_to_state(node, setup);
  if (node.control_plane) connect_to_control_plane(node, setup);
  if (node.keys) connect_to_keys(node, setup);
  if (node.sessions)
    setup.serve_review = [leads = node.sessions->leads_actor](const cluster::AskController& m) {
      (void)leads.send(m);
    };
  if (node.faults) {
    setup.serve_faults = std::bind_front(&chaos::FaultInjector::serve, node.faults);
    setup.describe_faults = [faults = node.faults,
                             crashes = node.crashes](cluster::NodeStatus& status) {
      faults->describe(status);
      crashes->describe(status);
    };
  }
  setup.checks = [&node] { return node.health->checks(node.clock.mono()); };
  node.environment.set_links(setup);
  SHOAL_ASSIGN(node.cluster, cluster::Cluster::create(std::move(setup)));
  if (node.options.witness) return {};
  // These listeners are early, so that whoever is notified later finds the current members.
  state.on_applied(std::bind_front(&cluster::Cluster::applied, node.cluster.get()));
  state.on_replaced(std::bind_front(&cluster::Cluster::replaced, node.cluster.get()));
  return {};
}

Status add_disk(Parts& node) {
  node.add(supervisor("disk", {}, node.state->executor_actors()).on(Scheduler::consensus));
  return {};
}

Status add_links(Parts& node) {
  node.add(node.cluster->link_actors());
  return {};
}

Status add_raft(Parts& node) {
  node::State& state = *node.state;
  auto setup = std::make_shared<replica::RaftSetup>();
  setup->id = state.member();
  setup->timing = raft_timing(node.options);
  setup->cache_bytes_max =
      node.options.witness ? witness_cache_bytes : node.environment.tuning().raft_cache_bytes;
  setup->disk = &state.disk();
  setup->read_executor = &state.scrub_executor();  // the only one that neither writes nor syncs
  setup->machine = &node.environment.state_machine(state.disk());
  setup->peers = &node.cluster->peers();
  setup->metrics = &node.metrics;
  setup->leadership = &state.leadership();
  setup->route = &node.environment.leader_route(*node.cluster);
  if (!node.options.witness) setup->proposer = node.proposer;
  setup->on_saved = std::bind_front(&cluster::PeerComparison::note_save, node.comparison);
  setup->make_entry = [&state](const std::vector<Bytes>& transactions, WallTime now) {
    auto entry = log::encode_entry(state.store().snapshot().cluster_epoch(), now, transactions);
    // The size of a batch is limited when its transactions are accepted.
    return entry.ok() ? *entry : Bytes();
  };
  node.add(worker<replica::RaftActor>("raft", node.raft, setup).on(Scheduler::consensus));
  return {};
}

Status add_upstream(Parts& node) {
  node.add(node.cluster->upstream(node.raft));
  return {};
}

Status add_proposer(Parts& node) {
  node::State& state = *node.state;
  const std::string origin = log::node_origin(node.options.name);
  auto setup = std::make_shared<replica::ProposerSetup>();
  setup->outbox = std::make_shared<replica::Outbox>(
      log::Origin{origin, static_cast<uint64_t>(to_unix_ns(node.clock.wall()))});
  setup->feature_level = [&state] { return state.store().snapshot().feature_level(); };
  setup->metrics = &node.metrics;
  setup->route = node.cluster.get();
  setup->allowance = std::bind_front(&cluster::Cluster::allowance, node.cluster.get());
  node.add(
      worker<replica::ProposerActor>("proposer", node.proposer, setup).on(Scheduler::consensus));
  state.on_applied([proposer = node.proposer, origin](const store::Applied& applied) {
    std::vector<store::TransactionOutcome> own;
    std::ranges::copy_if(applied.outcomes, std::back_inserter(own),
                         [&](const auto& outcome) { return outcome.origin.name == origin; });
    if (own.empty()) return;
    proposer.send_unbounded(replica::Outcomes{
        std::make_shared<const std::vector<store::TransactionOutcome>>(std::move(own))});
  });
  return {};
}

Status add_feed(Parts& node) {
  node::State& state = *node.state;
  const feed::FeedHandle handle(node.clock);
  const EventsRef events = make_ref<EventsActor>();
  node.add(worker<feed::FeedActor>("feed", handle.actor(),
                                   feed::FeedSetup{handle, &state, &state.leadership(), node.raft,
                                                   feed::FeedMetrics(node.metrics), events}));
  const EventsSetup reporter{"feed", false,        "system:shoal:cluster", node.options.name,
                             &state, node.writer()};
  node.add(
      worker<EventsActor>("feed-events", events, std::make_shared<const EventsSetup>(reporter)));
  node.cluster->serve_workers(feed::feed_target, std::bind_front(&feed::FeedHandle::serve, handle));
  state.on_applied([handle](const store::Applied&) { handle.state_advanced(); });
  state.on_replaced([handle] { handle.state_advanced(); });
  return {};
}

Status add_cluster(Parts& node) {
  node.add(supervisor("cluster", {}, node.cluster->actors()));
  return {};
}

Status add_cache(Parts& node) {
  node.add(worker<node::CacheActor>("cache", make_ref<node::CacheActor>(), node.state->cache()));
  return {};
}

Status add_scrub(Parts& node) {
  auto setup = std::make_shared<replica::ScrubSetup>();
  setup->disk = &node.state->disk();
  setup->executor = &node.state->scrub_executor();
  setup->interval = node.options.scrub_interval;
  setup->on_damage = std::bind_front(&Environment::report_damage, &node.environment);
  setup->metrics = &node.metrics;
  node.add(worker<replica::ScrubActor>("scrub", make_ref<replica::ScrubActor>(), setup));
  return {};
}

}  // namespace shoal::daemon
