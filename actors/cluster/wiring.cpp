#include "actors/cluster/context/cluster.hpp"

#include "actors/cluster/context/peer_comparison.hpp"
#include "actors/cluster/failure_detection/disk_actor.hpp"
#include "actors/cluster/failure_detection/failure_detector_actor.hpp"
#include "actors/cluster/inspection/clients.hpp"
#include "actors/cluster/inspection/held_actor.hpp"
#include "actors/cluster/inspection/views.hpp"
#include "actors/cluster/membership/member_changes.hpp"
#include "actors/cluster/membership/members_actor.hpp"
#include "actors/cluster/membership/tokens.hpp"
#include "actors/cluster/placement/placement_actor.hpp"
#include "actors/cluster/retention_actor.hpp"
#include "actors/cluster/rules/peer_messages.hpp"
#include "actors/cluster/rules/upgrade.hpp"
#include "actors/cluster/transport.hpp"
#include "actors/cluster/worker/upstream_actor.hpp"
#include "actors/net/link/link_faults.hpp"
#include "schema/actor/remote.hpp"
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
        upstream_(std::make_shared<UpstreamRequests>(cluster_)),
        members_(make_ref<MembersActor>(notifications_waiting_max)),
        watch_(make_ref<FailureDetectorActor>(notifications_waiting_max)),
        placement_(make_ref<PlacementActor>(notifications_waiting_max)),
        disk_(make_ref<DiskActor>(notifications_waiting_max)),
        retention_(make_ref<RetentionActor>(notifications_waiting_max)) {
    if (auto& comparison = cluster_->setup.comparison; !comparison)
      comparison = std::make_shared<PeerComparison>(cluster_->name(), *cluster_->setup.clock);
    cluster_->read_later = [weak = std::weak_ptr(transport_)](std::function<void()> job) {
      if (auto transport = weak.lock()) transport->on_reader(std::move(job));
    };
    auto& notifiers = cluster_->notifiers;
    notifiers = {{members_, CheckMembers{}}, {disk_, CheckDisks{}}};
    if (!cluster_->setup.self.has_replica()) return;
    workers_->serve(record_target, std::bind_front(serve_record_request, cluster_));
    notifiers.emplace_back(watch_, CheckLiveness{});
    notifiers.emplace_back(placement_, CheckPlacement{});
    notifiers.emplace_back(retention_, CheckRetention{});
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
    // A held replica would never see an outcome, and would repeat its transactions forever.
    return !cluster_->setup.disk->held_at() && cluster_->submit(std::move(transactions));
  }
  void leader_changed(const replica::LeaderChanged& change) override {
    log_leader(change);
    cluster_->notify_actors();
  }
  void applied(const store::Applied& applied) override;
  void replaced() override {
    cluster_->notified = cluster_->setup.disk->store().applied().value;
    cluster_->refresh();
  }

  std::vector<ActorSpec> actors() override {
    std::vector<ActorSpec> specs{worker<MembersActor>("members", members_, cluster_, upstream_),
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
  std::shared_ptr<link::LinkFaults> link_faults() const override { return link_faults_; }
  ActorSpec upstream(Ref<replica::RaftActor::Mail> mailbox) override {
    return worker<UpstreamActor>("upstream", std::move(mailbox), cluster_, upstream_)
        .on(Scheduler::consensus);
  }
  void serve_workers(std::string_view target, WorkerService service) override {
    workers_->serve(target, std::move(service));
  }
  void ask_upstream(std::string_view target, RemoteMessage request, Duration deadline) override {
    upstream_->ask(target, std::move(request), deadline);
  }

  Members members() const override { return *cluster_->directory.members(); }
  bool connected(const NodeName& node) const override { return cluster_->is_up(node); }
  Duration round_trip(const NodeName& node) const override {
    return cluster_->round_trips.to(node);
  }
  Duration allowance() const override {
    Duration longest{};
    const auto group = cluster_->directory.group();
    for (const auto& [name, member] : *group)
      if (!member.dead) longest = std::max(longest, cluster_->round_trips.allowance(name));
    return longest;
  }
  bool partly_cut_off() const override {
    const PeerObservations& seen = cluster_->peer_observations;
    const auto leader = cluster_->directory.find(cluster_->setup.leadership->leader());
    if (!leader) return seen.partly_cut_off(cluster_->name(), *cluster_->directory.group());
    return std::ranges::count(seen.unheard_by(leader->name), cluster_->name(), &Observation::peer) >
           0;
  }

  std::string full_disks() const override { return cluster_->disks.full_disks(); }
  void make_join_token(Duration lifetime, Reply<std::string> reply) override {
    make_token(cluster_, lifetime, JoinRole::node, std::move(reply));
  }
  void administer(const std::string& user, std::string_view name, Bytes payload,
                  Reply<Bytes> reply) override {
    serve_request(cluster_, "api/" + user, name, payload, reply);
  }
  void leave(const NodeName& node, Reply<Done> reply) override;
  Held held() const override { return {cluster_->setup.disk->held_at(), cluster_->readable}; }
  void list_peers(Reply<std::string> reply) override { cluster::list_peers(cluster_, reply); }
  void list_actors(const std::string& under, Reply<std::string> reply) override {
    cluster::list_actors(cluster_, under, reply);
  }
  void ask_usage(const usage::Namespaces& namespaces, Reply<usage::Samples> reply) override {
    cluster::ask_usage(cluster_, namespaces, reply);
  }
  void read_journals(const std::string& namespace_,
                     std::function<void(std::map<NodeName, journal::Page>)> done) override {
    cluster::read_journals(cluster_, namespace_, std::move(done));
  }
  void poll_trace(tap::Poll poll, Reply<tap::Page> reply) override {
    cluster::poll_trace(cluster_, std::move(poll), reply);
  }
  void ask_faults(const NodeName& node, const FaultRequest& request, Duration deadline) override {
    if (node == cluster_->name()) return cluster_->setup.serve_faults(request);
    cluster_->inspect(node, request, deadline);
  }
  void ask_controller(const NodeName& node, const AskController& request,
                      Duration deadline) override {
    if (node == cluster_->name()) return cluster_->setup.serve_review(request);
    cluster_->request(node, request, deadline);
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
  const std::shared_ptr<WorkerRequests> workers_ = std::make_shared<WorkerRequests>();
  std::shared_ptr<UpstreamRequests> upstream_;
  Ref<MembersActor::Mail> members_;
  Ref<FailureDetectorActor::Mail> watch_;
  Ref<PlacementActor::Mail> placement_;
  Ref<DiskActor::Mail> disk_;
  Ref<RetentionActor::Mail> retention_;
  uint16_t port_ = 0;
  const std::shared_ptr<link::LinkFaults> link_faults_ = std::make_shared<link::LinkFaults>();
  link::RealLinks* real_links_ = nullptr;  // owned by cluster_; null in the simulator
  MemberId logged_leader_;                 // used only by the Raft actor
};

// Handles incoming frames. They are decoded on the links' thread, which does not copy their Data.
struct Inbox {
  ClusterContextPtr cluster;
  std::shared_ptr<Transport> transport;
  std::shared_ptr<WorkerRequests> workers;

  // Where the answer to a request goes. The frame keeps its credit until then.
  struct ReturnPath {
    Frame request;
    LinkClass lane = LinkClass::control;
  };

  void take(const NodeName& from, Frame frame) const {
    RemoteMessage remote{std::move(frame.payload)};
    const bool for_peers = frame.target == peers_target;
    std::shared_ptr<ReturnPath> path;
    if (frame.kind == FrameKind::request) {
      frame.payload = {};
      path = std::make_shared<ReturnPath>(ReturnPath{std::move(frame)});
      remote.reply = Reply<Bytes>([cluster = cluster, from, path](Result<Bytes> answer) {
        cluster->respond(from, path->request, std::move(answer), path->lane);
      });
    }
    const Reply<Bytes> reply = remote.reply;
    const auto sender = cluster->directory.find(from);
    if (sender && sender->worker && path && !for_peers) {
      path->lane = worker_lane;
      path->request.credit = {};  // WorkerRequests limits them
      return workers->take(*sender, path->request.target, std::move(remote));
    }
    if (!sender || sender->worker || !for_peers)
      return reply.answer(cluster->refuse(from, "for this receiver"));
    auto message = from_remote<PeerMail>(std::move(remote));
    if (!message.ok()) return reply.answer(message.status());
    if (!role_allows(*sender, *message))
      return reply.answer(cluster->refuse(from, mail::member_name(*message)));
    if (path) path->lane = lane_of(*message);
    if (path && waits_long(*message)) path->request.credit = {};
    std::visit([&](auto& m) { on(*sender, m); }, *message);
  }

  // These may move from the message.
  void on(const Member& from, raft::Message& m) const { transport->take_raft(from, std::move(m)); }
  void on(const Member& from, Transactions& m) const {
    transport->take_transactions(from, std::move(m.all));
  }
  void on(const Member& from, Chunk& m) const { transport->take_chunk(from.name, std::move(m)); }
  void on(const Member&, TransferRequest& m) const { transport->take_transfer_request(m); }
  void on(const Member&, AskController& m) const { cluster->setup.serve_review(m); }
  void on(const Member&, MemberList& m) const { cluster->receive_members(std::move(m)); }
  void on(const Member& from, Addresses& m) const {
    cluster->receive_addresses(from.name, m.members);
  }
  void on(const Member& from, Program& m) const { note_program(cluster, from.name, m.member); }
  void on(const Member& from, DiskReport& m) const { cluster->receive_disk_report(from.name, m); }
  void on(const Member& from, ReportedHashes& m) const {
    cluster->hashes.hear(*cluster, from.id, m);
  }
  void on(const Member& from, Inspection& m) const {
    if (auto* request = std::get_if<FaultRequest>(&m)) request->sender = from.name;
    const auto* question = std::get_if<GetNodeStatus>(&m);
    if (question && question->round_trip > Duration() && !cluster->setup.self.has_replica())
      cluster->round_trips.note_told(from.name, question->round_trip);
    answer_inspection(cluster, m);
  }
  void on(const Member& from, Observation& m) const {
    if (cluster->directory.find(m.peer) &&
        cluster->peer_observations.note(from.name, m.peer, m.health, cluster->setup.clock->mono()))
      cluster->observed(m.peer);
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
    if (member && member->has_replica()) cluster->hashes.send_own(*cluster, peer);
    if (cluster->worker() || (member && member->worker)) return;
    for (const auto& [of, observers] : cluster->peer_observations.seen()) {
      auto mine = observers.find(cluster->name());
      if (mine != observers.end()) (void)cluster->send(peer, Observation{of, mine->second.health});
    }
    // Parts of a snapshot that were sent over the broken link are lost.
    if (member) cluster->setup.raft.send_unbounded(replica::SnapshotReport{member->id, false});
  }
  void down(const NodeName& peer, LinkClass lane, LinkDown why, const std::string& text) const {
    if (lane != LinkClass::control) return;
    // The link of a program of this node always ends this way.
    if (why == LinkDown::forgotten) return cluster->exports.close_all_of(peer);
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
  auto inbox = std::make_shared<const Inbox>(Inbox{cluster_, transport_, workers_});
  auto cluster = cluster_;
  LinkCallbacks callbacks;
  callbacks.on_frame = [inbox](const NodeName& from, Frame frame) {
    inbox->take(from, std::move(frame));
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
  callbacks.on_progress = std::bind_front(&Transport::peer_busy, transport_);
  callbacks.beat = [transport = transport_](const NodeName& peer) { return transport->beat(peer); };
  callbacks.is_pinned = [cluster](const KeyPin& pin) { return cluster->directory.owner_of(pin); };
  callbacks.on_join = [cluster](const JoinHello& hello, JoinDone done) {
    if (cluster->setup.disk->held_at())
      return done(Status(Code::unavailable, "this replica takes no writes; ask another node"));
    serve_join(cluster, hello, std::move(done));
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
  link::LinkOptions options;
  options.name = setup.self.name;
  options.cluster = setup.identity.secrets.cluster;
  options.key = setup.identity.key;
  options.listen_host = setup.listen_host;
  options.listen_port = setup.listen_port;
  options.control_queue_bytes_max = control_queue_bytes;
  options.log = [](const std::string& line) { log_info("link", {{"message", line}}); };
  options.metrics = setup.metrics;
  options.faults = link_faults_;
  options.is_quiet = [cluster = cluster_](const NodeName& peer) {
    return cluster->worker() || cluster->directory.is_worker(peer);
  };
  options.allowance = [cluster = cluster_](const NodeName& peer) {
    return cluster->round_trips.allowance(peer);
  };
  options.limits_of = [cluster = cluster_](const NodeName& peer) {
    const auto member = cluster->directory.find(peer);
    return member && member->worker ? std::optional(link_limits_of(*member)) : std::nullopt;
  };
  if (setup.self.worker && !setup.self.behind_nat) options.join_source = setup.self.host;
  SHOAL_ASSIGN(auto links, link::make_links(std::move(options), callbacks()));
  port_ = links->port();
  real_links_ = links.get();
  if (!setup.self.port) cluster_->setup.self.port = port_;
  if (!setup.identity_dir.empty())
    if (auto kept = save_address(setup.identity_dir, {cluster_->name(), setup.listen_host, port_});
        !kept.ok())
      log_error("address_not_saved", {{"reason", kept.message()}});
  cluster_->open(std::move(links));
  cluster_->refresh();
  return {};
}

void RealCluster::log_leader(const replica::LeaderChanged& change) {
  if (logged_leader_ == change.leader) return;
  logged_leader_ = change.leader;
  if (!change.leader) return log_info("leader_lost", {{"term", change.term}});
  // A new member may not know the name yet.
  const auto member = cluster_->directory.find(change.leader);
  const NodeName name = change.self ? cluster_->name() : member ? member->name : "";
  log_info("leader_changed", {{"leader", name}, {"member", change.leader}, {"term", change.term}});
}

void RealCluster::applied(const store::Applied& applied) {
  cluster_->notified = applied.index.value;
  if (!cluster_->worker()) cluster_->hashes.applied(*cluster_, {applied.index, applied.state_hash});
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
