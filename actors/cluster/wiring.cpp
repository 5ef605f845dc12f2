#include "actors/cluster/context/cluster.hpp"

#include "actors/cluster/edge/edge_service.hpp"
#include "actors/cluster/edge/upstream_actor.hpp"
#include "actors/cluster/failure_detection/disk_actor.hpp"
#include "actors/cluster/failure_detection/failure_detector_actor.hpp"
#include "actors/cluster/inspection/clients.hpp"
#include "actors/cluster/inspection/held_actor.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "actors/cluster/membership/joins.hpp"
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/membership/removal.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "actors/cluster/placement/placement_actor.hpp"
#include "actors/cluster/retention_actor.hpp"
#include "actors/cluster/rules/placement.hpp"
#include "actors/cluster/rules/senders.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "actors/cluster/transport.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

// Notifications carry no data, so a few waiting ones are enough.
constexpr size_t notifications_waiting_max = 64;
constexpr size_t control_queue_bytes = size_t{32} << 20;

class RealCluster final : public Cluster {
 public:
  explicit RealCluster(ClusterSetup setup)
      : cluster_(std::make_shared<ClusterContext>(std::move(setup))),
        transport_(std::make_shared<Transport>(cluster_)),
        edges_(std::make_shared<EdgeService>(cluster_)),
        members_(make_ref<MembersActor>(notifications_waiting_max)),
        watch_(make_ref<FailureDetectorActor>(notifications_waiting_max)),
        placement_(make_ref<PlacementActor>(notifications_waiting_max)),
        disk_(make_ref<DiskActor>(notifications_waiting_max)),
        retention_(make_ref<RetentionActor>(notifications_waiting_max)) {
    cluster_->read_later = [weak = std::weak_ptr(transport_)](std::function<void()> job) {
      if (auto transport = weak.lock()) transport->on_reader(std::move(job));
    };
    cluster_->submit = [weak = std::weak_ptr(transport_)](std::vector<Bytes> transactions) {
      auto transport = weak.lock();
      return transport && transport->submit(std::move(transactions));
    };
    cluster_->notify_actors = [members = members_, watch = watch_, placement = placement_,
                               disk = disk_, retention = retention_,
                               has_replica = cluster_->setup.self.has_replica()] {
      // If a mailbox is full, it already contains the same message.
      (void)members.send(CheckMembers{});
      (void)disk.send(CheckDisks{});
      if (!has_replica) return;
      (void)watch.send(CheckLiveness{});
      (void)placement.send(CheckPlacement{});
      (void)retention.send(CheckRetention{});
    };
  }
  ~RealCluster() override { close(); }

  Status open();
  void close() override {
    cluster_->close().reset();
    transport_->close();
  }
  uint16_t port() const override { return port_; }

  replica::PeerSender& peers() override { return *transport_; }
  bool submit(std::vector<Bytes> transactions) override {
    return transport_->submit(std::move(transactions));
  }
  void leader_changed(const replica::LeaderChanged& change) override {
    log_leader(change);
    edges_->wake();
    cluster_->notify_actors();
  }
  void applied(const store::Applied& applied) override;
  void replaced() override {
    cluster_->notified = cluster_->setup.disk->store().applied().value;
    if (const auto meta = cluster_->setup.disk->log().snapshot())
      edges_->advance({meta->index, meta->term});
    cluster_->refresh();
  }

  std::vector<ActorSpec> actors() override {
    std::vector<ActorSpec> specs{worker<MembersActor>("members", members_, cluster_),
                                 worker<DiskActor>("disk", disk_, cluster_)};
    if (const auto& reader = transport_->reader_actor()) specs.push_back(*reader);
    if (!cluster_->setup.self.has_replica()) return specs;
    specs.push_back(
        worker<FailureDetectorActor>("watch", watch_, cluster_).on(Scheduler::consensus));
    specs.push_back(worker<PlacementActor>("placement", placement_, cluster_));
    specs.push_back(worker<RetentionActor>("retention", retention_, cluster_));
    // A replica can only be found to be held when it starts.
    if (cluster_->setup.disk->held_at())
      specs.push_back(worker<HeldActor>("held", make_ref<HeldActor>(), cluster_));
    return specs;
  }
  std::vector<ActorSpec> link_actors() override {
    return real_links_ ? real_links_->actors() : std::vector<ActorSpec>();
  }
  ActorSpec upstream(Ref<replica::RaftActor::Mail> mailbox) override {
    return worker<UpstreamActor>("upstream", std::move(mailbox), cluster_).on(Scheduler::consensus);
  }

  Members members() const override { return *cluster_->directory.members(); }
  bool connected(const NodeName& node) const override { return cluster_->is_up(node); }

  bool hosts(std::string_view shard) const override {
    const auto members = cluster_->directory.members();
    if (!members->contains(cluster_->name())) return false;
    return host_of(shard, shard_hosts(*members)) == cluster_->name();
  }
  std::string full_disks() const override { return cluster_->disks.full_disks(); }
  void make_join_token(Duration lifetime, Reply<std::string> reply) override {
    make_token(cluster_, lifetime, JoinRole::node, std::move(reply));
  }
  void administer(const std::string& user, PeerFrame type, Bytes payload,
                  Reply<Bytes> reply) override {
    serve_request(cluster_, "api/" + user, type, payload, std::move(reply));
  }
  void leave(const NodeName& node, Reply<Done> reply) override;
  Held held() const override { return {cluster_->setup.disk->held_at(), cluster_->readable}; }
  void list_peers(Reply<std::string> reply) override { cluster::list_peers(cluster_, reply); }
  void list_actors(Reply<std::string> reply) override { cluster::list_actors(cluster_, reply); }
  void ask_usage(const Bytes& question, Reply<std::vector<Bytes>> reply) override {
    cluster::ask_usage(cluster_, question, reply);
  }
  void list_raft(Reply<std::string> reply) override { cluster::list_raft(cluster_, reply); }
  void raft_status(Reply<std::string> reply) override { cluster::raft_status(cluster_, reply); }
  void kill_actor(const std::string& name, Reply<Done> reply) override {
    cluster::kill_actor(cluster_, name, reply);
  }

 private:
  LinkCallbacks callbacks();
  void log_leader(const replica::LeaderChanged& change);
  ClusterContextPtr cluster_;
  std::shared_ptr<Transport> transport_;
  std::shared_ptr<EdgeService> edges_;
  Ref<MembersActor::Mail> members_;
  Ref<FailureDetectorActor::Mail> watch_;
  Ref<PlacementActor::Mail> placement_;
  Ref<DiskActor::Mail> disk_;
  Ref<RetentionActor::Mail> retention_;
  uint16_t port_ = 0;
  RealLinks* real_links_ = nullptr;  // owned by cluster_; null in the simulator
  MemberId logged_leader_;  // used only by the Raft actor
};

// Handles incoming frames. Payloads are decoded on the links' thread, because they are small. Only
// the parts of snapshots are large and are passed on.
struct Inbox {
  ClusterContextPtr cluster;
  std::shared_ptr<Transport> transport;
  std::shared_ptr<EdgeService> edges;

  void take(const NodeName& from, const Frame& frame) const {
    auto type = peer_frame(frame.type);
    if (!type) return;
    if (const auto sender = cluster->directory.find(from); !sender || !role_allows(*sender, *type))
      return cluster->refuse(from, frame);
    switch (*type) {
      case PeerFrame::raft:
        return transport->take_raft(from, frame);
      case PeerFrame::submit:
        return transport->take_submit(frame.payload);
      case PeerFrame::observation:
        return observe(from, frame.payload);
      case PeerFrame::snapshot_chunk:
        return transport->take_chunk(from, frame);
      case PeerFrame::snapshot_feed:
        return transport->take_feed_request(from, frame);
      case PeerFrame::status:
        return cluster->respond(from, frame, local_status(*cluster), LinkClass::control);
      case PeerFrame::actor_tree:
        return cluster->respond(from, frame, local_tree(*cluster), LinkClass::bulk);
      case PeerFrame::pod_usage:
        return answer_usage(cluster, from, frame);
      case PeerFrame::actor_kill: {
        const auto& kill = cluster->setup.kill;
        auto status = kill ? kill(std::string(frame.payload.view()))
                           : Status(Code::unavailable, "no actor can be killed here");
        return answer(from, frame, LinkClass::control, status);
      }
      case PeerFrame::raft_status:
        return answer_raft_status(cluster, from, frame);
      case PeerFrame::disk:
        return cluster->receive_disk_report(from, frame.payload);
      case PeerFrame::members:
        return cluster->receive_members(frame.payload);
      case PeerFrame::addresses:
        return cluster->receive_addresses(from, frame.payload);
      case PeerFrame::state_hashes:
        if (const auto member = cluster->directory.find(from); member && !member->witness)
          cluster->hashes.hear(*cluster, member->id, frame.payload);
        return;
      case PeerFrame::program:
        return note_program(cluster, from, frame.payload);
      case PeerFrame::changes:
      case PeerFrame::read_index:
      case PeerFrame::relay:
        return edges->take(from, frame);
      case PeerFrame::propose:
      case PeerFrame::snapshot_read:
      case PeerFrame::skip:
      case PeerFrame::rotate:
      case PeerFrame::join_tokens:
      case PeerFrame::kubeconfig:
      case PeerFrame::kill_process:
      case PeerFrame::remove_member:
        return;  // role_allows() has refused them
    }
  }
  void answer(const NodeName& from, const Frame& frame, LinkClass lane, Status status) const {
    if (status.ok())
      cluster->respond(from, frame, Bytes(), lane);
    else
      cluster->respond(from, frame, status, lane);
  }
  void observe(const NodeName& from, const Bytes& payload) const {
    auto observation = decode_observation(payload);
    if (!observation.ok() || !cluster->directory.find(observation->peer)) return;
    if (cluster->peer_observations.note(from, observation->peer, observation->health,
                                        cluster->setup.clock->mono()))
      cluster->notify_actors();
  }
  void up(const NodeName& peer, LinkClass lane) const {
    const auto member = cluster->directory.find(peer);
    // Sent when either lane comes up, because both are needed.
    if (member) cluster->send_members(*member);
    transport->link_up(peer);
    if (lane != LinkClass::control) return;
    transport->peer_reached(peer);
    cluster->see(peer, PeerHealth::alive, cluster->setup.clock->mono());
    cluster->send_addresses(peer);
    cluster->send_disk_report(peer);
    // The peer may have missed hashes that this node sent earlier.
    if (member && !member->witness) cluster->hashes.send_own(*cluster, peer);
    if (member && member->edge) return;
    for (const auto& [of, observers] : cluster->peer_observations.seen()) {
      auto mine = observers.find(cluster->name());
      if (mine != observers.end())
        (void)cluster->send(peer, PeerFrame::observation,
                            encode(Observation{of, mine->second.health}), LinkClass::control);
    }
    // Parts of a snapshot that were sent over the broken link are lost.
    if (member) cluster->setup.raft.send_unbounded(replica::SnapshotReport{member->id, false});
  }
  void down(const NodeName& peer, LinkClass lane, LinkDown why, const std::string& text) const {
    if (lane != LinkClass::control) return edges->forget(peer);
    if (why == LinkDown::forgotten) return;
    log_info("link_down", {{"peer", peer}, {"reason", text}});
    bool refused = why == LinkDown::peer_refused;
    if (refused)
      transport->peer_refused(peer);  // must be first, because an election may depend on it
    else
      transport->peer_lost(peer);
    cluster->see(peer, refused ? PeerHealth::refused : PeerHealth::silent,
                 cluster->setup.clock->mono());
  }
};

LinkCallbacks RealCluster::callbacks() {
  auto inbox = std::make_shared<const Inbox>(Inbox{cluster_, transport_, edges_});
  auto cluster = cluster_;
  LinkCallbacks callbacks;
  callbacks.on_frame = [inbox](const NodeName& from, const Frame& frame) {
    inbox->take(from, frame);
  };
  callbacks.on_client = [cluster](const NodeName& client, Frame frame) {
    serve_client(cluster, client, std::move(frame));
  };
  callbacks.on_up = [inbox](const NodeName& peer, LinkClass lane) { inbox->up(peer, lane); };
  callbacks.on_down = [inbox](const NodeName& peer, LinkClass lane, LinkDown why,
                              const std::string& text) { inbox->down(peer, lane, why, text); };
  callbacks.on_suspect = [cluster](const NodeName& peer, bool suspected, Duration silence) {
    auto now = cluster->setup.clock->mono();
    cluster->see(peer, suspected ? PeerHealth::silent : PeerHealth::alive,
                 suspected ? now - silence : now);
  };
  callbacks.beat = [transport = transport_](const NodeName& peer) { return transport->beat(peer); };
  callbacks.is_pinned = [cluster](const KeyPin& pin) { return cluster->directory.owner_of(pin); };
  callbacks.on_join = [cluster](const JoinHello& hello, JoinDone done) {
    if (cluster->setup.disk->held_at())
      return done(Status(Code::unavailable, "this replica takes no writes; ask another node"));
    if (cluster->edge() && !cluster->snapshot().applied()) return done(no_replica_here());
    let_join(cluster, hello, std::move(done));
  };
  return callbacks;
}

Status RealCluster::open() {
  const auto& setup = cluster_->setup;
  cluster_->notified = setup.disk->store().applied().value;
  if (setup.make_links) {
    SHOAL_ASSIGN(auto links, setup.make_links(callbacks()));
    cluster_->open(std::move(links));
    cluster_->refresh();
    return {};
  }
  LinkOptions options;
  options.name = setup.self.name;
  options.cluster = setup.identity.secrets.cluster;
  options.key = setup.identity.key;
  options.listen_host = setup.listen_host;
  options.listen_port = setup.listen_port;
  options.control_queue_bytes_max = control_queue_bytes;
  options.log = [](const std::string& line) { log_info("link", {{"message", line}}); };
  options.metrics = setup.metrics;
  SHOAL_ASSIGN(auto links, make_links(std::move(options), callbacks()));
  port_ = links->port();
  real_links_ = links.get();
  if (!setup.self.port) cluster_->setup.self.port = port_;
  if (!setup.identity_dir.empty())
    if (auto kept = keep_address(setup.identity_dir, {cluster_->name(), setup.listen_host, port_});
        !kept.ok())
      log_error("address_not_saved", {{"reason", kept.message()}});
  cluster_->open(std::move(links));
  cluster_->refresh();
  return {};
}

void RealCluster::log_leader(const replica::LeaderChanged& change) {
  if (std::exchange(logged_leader_, change.leader) == change.leader) return;
  if (!change.leader) return log_info("leader_lost", {{"term", change.term}});
  // A new member may not know the name yet.
  const auto member = cluster_->directory.find(change.leader);
  const NodeName name = change.self ? cluster_->name() : member ? member->name : "";
  log_info("leader_changed", {{"leader", name}, {"member", change.leader}, {"term", change.term}});
}

void RealCluster::applied(const store::Applied& applied) {
  cluster_->notified = applied.index.value;
  // Several entries may become visible together. Edge nodes get them with the last one.
  if (applied.index == cluster_->setup.disk->store().applied())
    edges_->advance({applied.index, applied.term});
  cluster_->hashes.applied(*cluster_, {applied.index, applied.state_hash});
  if (cluster_->exports.open() > 0) cluster_->exports.written(cluster_->setup.clock->mono());
  for (const auto& change : applied.changes) {
    const auto& object = change.after ? change.after : change.before;
    if (object->key.starts_with(members_prefix)) return cluster_->refresh();
    if (object->key == level_hold_key) cluster_->notify_actors();
  }
}

void RealCluster::leave(const NodeName& node, Reply<Done> reply) {
  remove_member(*cluster_, node, Removal::leaves, std::move(reply));
}

}  // namespace

Result<std::unique_ptr<Cluster>> Cluster::create(ClusterSetup setup) {
  auto cluster = std::make_unique<RealCluster>(std::move(setup));
  SHOAL_TRY(cluster->open());
  return std::unique_ptr<Cluster>(std::move(cluster));
}

}  // namespace shoal::cluster
