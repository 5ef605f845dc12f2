#include "actors/cluster/edge/edge_service.hpp"

#include <algorithm>

#include "actors/cluster/inspection/views.hpp"

namespace shoal::cluster {
namespace {

// The log keeps about this many entries of the largest size in memory. Older ones are read on
// another thread, so that the disk delays neither the links nor the applier.
constexpr uint64_t entries_in_memory = log::tail_bytes_max / replica::entry_bytes_max;

ChangesAnswer changes_after(const ClusterContext& cluster, LogIndex applied,
                            store::SnapshotHead position) {
  const auto state = cluster.snapshot();
  const auto& log = cluster.setup.disk->log();
  ChangesAnswer answer;
  answer.leader = cluster.setup.leadership->leader();
  answer.term = cluster.setup.leadership->term();
  if (applied >= position.applied) return answer;
  answer.group = log.snapshot().value_or(raft::SnapshotMeta());
  // While a snapshot is being installed, the state is new and the log may still contain entries
  // that were never committed.
  if (applied && log.term(position.applied) == position.term)
    answer.entries = log.entries(applied.next(), position.applied.next(), changes_bytes_max);
  // The edge node would crash on an entry that the cluster has skipped.
  if (std::any_of(answer.entries.begin(), answer.entries.end(),
                  [&](const raft::Entry& entry) { return state.skipped(entry.index); }))
    answer.entries.clear();
  answer.needs_snapshot = answer.entries.empty();
  return answer;
}

}  // namespace

EdgeService::EdgeService(ClusterContextPtr cluster) : cluster_(std::move(cluster)) {
  position_.applied = cluster_->snapshot().applied();
  position_.term = cluster_->setup.disk->log().term(position_.applied).value_or(Term{});
}

void EdgeService::take(const NodeName& from, Frame frame) {
  if (frame.kind != FrameKind::request || !cluster_->directory.find(from)) return;
  frame.credit = {};  // the answer may take long
  const auto type = peer_frame(frame.type);
  if (!cluster_->setup.self.has_replica())
    return cluster_->respond(from, frame, Status(Code::unavailable, "this node has no replica"),
                             type == PeerFrame::changes ? LinkClass::bulk : LinkClass::control);
  if (type == PeerFrame::changes) take_changes(from, frame);
  if (type == PeerFrame::read_index) take_read_index(from, frame);
  if (type == PeerFrame::relay) take_relay(from, frame);
}

void EdgeService::take_changes(const NodeName& from, const Frame& frame) {
  const auto request = decode_changes_request(frame.payload);
  if (!request.ok()) return cluster_->respond(from, frame, request.status(), LinkClass::bulk);
  {
    std::lock_guard lock(mutex_);
    if (!has_news(*request)) return void(waiting_[from] = {frame, *request});
  }
  answer(from, {frame, *request});
}

bool EdgeService::has_news(const ChangesRequest& request) const {
  const auto& leadership = *cluster_->setup.leadership;
  return position_.applied > request.applied || leadership.leader() != request.leader ||
         leadership.term() != request.term;
}

void EdgeService::advance(store::SnapshotHead position) {
  {
    std::lock_guard lock(mutex_);
    position_ = position;
    if (waiting_.empty()) return;
  }
  wake();
}

void EdgeService::wake() {
  std::vector<std::pair<NodeName, Waiting>> due;
  {
    std::lock_guard lock(mutex_);
    for (const auto& each : waiting_)
      if (has_news(each.second.request)) due.emplace_back(each);
    for (const auto& each : due) waiting_.erase(each.first);
  }
  for (const auto& [to, waiting] : due) answer(to, waiting);
}

void EdgeService::forget(const NodeName& member) {
  std::lock_guard lock(mutex_);
  waiting_.erase(member);
}

void EdgeService::answer(const NodeName& to, const Waiting& waiting) {
  std::unique_lock lock(mutex_);
  const auto position = position_;
  lock.unlock();
  auto send = [cluster = cluster_, to, waiting, position] {
    const auto changes = changes_after(*cluster, waiting.request.applied, position);
    cluster->respond(to, waiting.frame, encode(changes), LinkClass::bulk);
  };
  if (position.applied.value <= waiting.request.applied.value + entries_in_memory) return send();
  cluster_->read_later(send);
}

void EdgeService::take_read_index(const NodeName& from, const Frame& frame) {
  auto send = [cluster = cluster_, from, frame](const Result<LogIndex>& index) {
    auto answer = index.ok() ? Result<Bytes>(encode_read_index(*index)) : index.status();
    cluster->respond(from, frame, std::move(answer), LinkClass::control);
  };
  // If this fails, the reply is destroyed and reports the error.
  (void)cluster_->setup.raft.send(replica::ReadIndex{Reply<LogIndex>(send)});
}

void EdgeService::take_relay(const NodeName& from, const Frame& frame) {
  const auto relayed = decode_relayed(frame.payload);
  if (!relayed.ok()) return cluster_->respond(from, frame, relayed.status(), LinkClass::control);
  cluster_->request(
      relayed->to, relayed->type, relayed->payload, relayed->lane, view_deadline,
      [cluster = cluster_, from, frame, lane = relayed->lane](const Result<Frame>& answer) {
        auto bytes = answer.ok() ? Result<Bytes>(answer->payload) : answer.status();
        cluster->respond(from, frame, std::move(bytes), lane);
      });
}

}  // namespace shoal::cluster
