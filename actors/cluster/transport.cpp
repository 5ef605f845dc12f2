#include "actors/cluster/transport.hpp"

#include "actors/cluster/identity/entry_tags.hpp"
#include "actors/runtime/services/skewed_clock.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

// Every node but a witness gets the cluster's first data key when it joins, also after rotations.
EntryTags entry_tags(const ClusterContext& cluster) {
  return {cluster.setup.identity.secrets.data_key, cluster.snapshot().cluster_epoch()};
}

}  // namespace

Transport::Transport(ClusterContextPtr cluster)
    : cluster_(std::move(cluster)),
      transfers_(std::make_shared<SnapshotTransfers>(cluster_)),
      sender_(std::make_shared<SnapshotSender>(cluster_, transfers_)) {
  if (const auto& make = cluster_->setup.make_snapshot_reader) {
    reader_ = make();
    return;
  }
  auto thread = make_thread_executor("shoal-snapshot", {.nice = background_nice});
  reader_actor_ = thread->actor("snapshot-reader");
  reader_ = std::move(thread);
}

void Transport::close() {
  std::unique_ptr<Executor> ending;  // its thread is joined after the lock is released
  {
    Lock lock(mutex_);
    ending.swap(reader_);
  }
  ending.reset();
  transfers_->close();
}

void Transport::send(const raft::Message& message) {
  auto to = cluster_->directory.find(message.to);
  if (!to) return;
  if (message.type == raft::MessageType::snapshot) return send_snapshot(message, *to);
  if (commit_pacing_.may_wait(message, cluster_->setup.clock->mono()))
    return void(cluster_->send_with_next(to->name, message));
  const bool entries = message.type == raft::MessageType::append && !message.entries.empty();
  const Sent sent =
      cluster_->send(to->name, entries && to->witness ? PeerMail(entry_tags(*cluster_).add(message))
                                                      : PeerMail(message));
  if (sent != Sent::queued && entries) {
    (void)cluster_->setup.raft.send(replica::PeerUnreachable{message.to});
  }
}

void Transport::set_repeated_heartbeats(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats,
                                        MonoTime until) {
  const bool leads =
      !repeated_heartbeats.empty() && repeated_heartbeats.front().leader == cluster_->setup.self.id;
  repeated_heartbeats_.set(std::move(repeated_heartbeats), until);
  if (leads) cluster_->beats_began();
}

// The links repeat heartbeats by the true clock. If a fault makes the node's clock fast, Raft would
// take the pause between two of them for silence, and a leader would step down again and again.
MonoTime Transport::heard(MemberId peer) const {
  constexpr Duration heartbeat_pause_max = 100ms;
  return repeated_heartbeats_.heard(peer) +
         gain_during(*cluster_->setup.clock, heartbeat_pause_max);
}

Duration Transport::round_trip(MemberId peer) const {
  const auto group = cluster_->directory.group();
  const Member* member = find_member(*group, peer);
  return member ? cluster_->round_trips.to(member->name) : Duration();
}

std::optional<Frame> Transport::beat(const NodeName& peer) const {
  auto to = cluster_->directory.find(peer);
  auto message =
      to ? repeated_heartbeats_.due(to->id, cluster_->setup.clock->mono()) : std::nullopt;
  if (!message) return std::nullopt;
  return frame_for(std::move(*message));
}

void Transport::take_raft(const Member& sender, raft::Message message) {
  if (message.from != sender.id || message.to != cluster_->setup.self.id) return;
  if (sender.witness && !message.entries.empty()) {
    auto genuine = entry_tags(*cluster_).remove(std::move(message));
    if (!genuine) return refuse_entries(sender.name);
    message = std::move(*genuine);
  }
  const auto beat = repeated_heartbeats_.take(message, cluster_->setup.clock->mono());
  if (beat.answer) send(*beat.answer);
  if (beat.taken) return;
  // If the mailbox is full, Raft sends the message again.
  (void)cluster_->setup.raft.send(replica::PeerMessage{std::move(message)});
}

void Transport::take_transactions(const Member& sender, std::vector<Bytes> transactions) {
  commit_pacing_.note_write_of(sender.id, cluster_->setup.clock->mono());
  (void)cluster_->setup.raft.send(replica::Submit{std::move(transactions)});
}

void Transport::refuse_entries(const NodeName& witness) {
  if (!forgery_logged_.exchange(true))
    log_error("witness_forged_entries", {{"witness", witness},
                                         {"remedy",
                                          "it sent log entries that no leader has authenticated; "
                                          "start the other node, and replace the witness"}});
}

void Transport::take_chunk(const NodeName& from, Chunk chunk) {
  if (!chunk.reply) return;  // only the reply holds the link's credit, which bounds the queue
  on_reader([weak = weak_from_this(), from, chunk = std::move(chunk)] {
    auto self = weak.lock();
    if (!self) return;
    const Status staged = self->stage(from, chunk);
    chunk.reply.answer(staged.ok() ? Result<Done>(Done{}) : staged);
  });
}

Status Transport::stage(const NodeName& from, const Chunk& chunk) {
  const auto member = cluster_->directory.find(from);
  if (!member) return {Code::forbidden, "only members send snapshots"};
  const auto now = cluster_->setup.clock->mono();
  if (chunk.number == 0) SHOAL_TRY(may_begin(member->id, now));
  auto status = cluster_->setup.disk->stage(member->id, chunk.meta, chunk.number, chunk.bytes);
  if (snapshot_backoff_.note(status, chunk.last, now))
    log_error("snapshot_no_room", {{"from", from}, {"reason", status.message()}});
  return status;
}

// The leader may replace another sender, but not the other way round. Otherwise, a delegate that
// the leader has given up could overwrite the snapshot of the leader.
Status Transport::may_begin(MemberId source, MonoTime now) {
  const auto leader = cluster_->setup.leadership->leader();
  if (leader && source != leader && cluster_->setup.disk->receiving_from() == leader)
    return {Code::conflict, "the leader sends its state itself"};
  return snapshot_backoff_.may_begin(now);
}

void Transport::peer_refused(const NodeName& peer) {
  if (auto member = cluster_->directory.find(peer))
    cluster_->setup.raft.send_unbounded(replica::PeerRefused{member->id});
}

void Transport::peer_reached(const NodeName& peer) {
  if (auto member = cluster_->directory.find(peer))
    cluster_->setup.raft.send_unbounded(replica::PeerReached{member->id});
}

void Transport::peer_busy(const NodeName& peer, bool incoming) {
  if (auto member = cluster_->directory.find(peer); member && !member->worker)
    (void)cluster_->setup.raft.send(replica::PeerBusy{member->id, incoming});
}

void Transport::peer_lost(const NodeName& peer) {
  if (auto member = cluster_->directory.find(peer))
    cluster_->setup.raft.send_unbounded(replica::PeerUnreachable{member->id});
}

void Transport::send_snapshot(raft::Message message, const Member& to) {
  if (!to.witness) return sender_->send(std::move(message), to);
  // A witness only needs to know where the log begins, so it gets no state.
  const auto sent = cluster_->send(to.name, message);
  cluster_->setup.raft.send_unbounded(replica::SnapshotReport{message.to, sent == Sent::queued});
}

void Transport::on_reader(std::function<void()> job) {
  Lock lock(mutex_);
  if (reader_) reader_->post(std::move(job));
}

}  // namespace shoal::cluster
