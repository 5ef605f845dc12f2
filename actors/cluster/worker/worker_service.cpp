#include "actors/cluster/worker/worker_service.hpp"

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
  // The worker would crash on an entry that the cluster has skipped.
  if (std::any_of(answer.entries.begin(), answer.entries.end(),
                  [&](const raft::Entry& entry) { return state.skipped(entry.index); }))
    answer.entries.clear();
  answer.needs_snapshot = answer.entries.empty();
  return answer;
}

Status no_replica() {
  return {Code::unavailable, "this node has no replica"};
}

}  // namespace

WorkerService::WorkerService(ClusterContextPtr cluster) : cluster_(std::move(cluster)) {
  position_.applied = cluster_->snapshot().applied();
  position_.term = cluster_->setup.disk->log().term(position_.applied).value_or(Term{});
}

void WorkerService::take(const NodeName& from, ChangesRequest request) {
  if (!cluster_->setup.self.has_replica()) return request.reply.answer(no_replica());
  std::unique_lock lock(mutex_);
  // The swap keeps an earlier request until the lock is released, because its reply then sends.
  if (!has_news(request)) return std::swap(waiting_[from], request);
  lock.unlock();
  answer(request);
}

bool WorkerService::has_news(const ChangesRequest& request) const {
  const auto& leadership = *cluster_->setup.leadership;
  return position_.applied > request.applied || leadership.leader() != request.leader ||
         leadership.term() != request.term;
}

void WorkerService::advance(store::SnapshotHead position) {
  {
    std::lock_guard lock(mutex_);
    position_ = position;
    if (waiting_.empty()) return;
  }
  wake();
}

void WorkerService::wake() {
  std::vector<std::pair<NodeName, ChangesRequest>> due;
  {
    std::lock_guard lock(mutex_);
    for (const auto& each : waiting_)
      if (has_news(each.second)) due.emplace_back(each);
    for (const auto& each : due) waiting_.erase(each.first);
  }
  for (const auto& [to, request] : due) answer(request);
}

void WorkerService::forget(const NodeName& member) {
  std::unique_lock lock(mutex_);
  const auto dropped = waiting_.extract(member);
  lock.unlock();  // before the reply is destroyed
}

void WorkerService::answer(const ChangesRequest& request) {
  std::unique_lock lock(mutex_);
  const auto position = position_;
  lock.unlock();
  auto send = [cluster = cluster_, request, position] {
    request.reply.answer(changes_after(*cluster, request.applied, position));
  };
  if (position.applied.value <= request.applied.value + entries_in_memory) return send();
  cluster_->read_later(send);
}

void WorkerService::take(const ForwardedRead& read) {
  if (!cluster_->setup.self.has_replica()) return read.reply.answer(no_replica());
  // If this fails, the reply is destroyed and reports the error.
  (void)cluster_->setup.raft.send(replica::ReadIndex{read.reply});
}

void WorkerService::take(Relay relay) {
  // Injecting or undoing a fault may take longer than reading a status.
  const Duration deadline =
      std::holds_alternative<FaultRequest>(relay.inspection) ? 3 * view_deadline : view_deadline;
  if (cluster_->setup.self.has_replica())
    return cluster_->inspect(relay.to, std::move(relay.inspection), deadline);
  std::visit([](const auto& asked) { asked.reply.answer(no_replica()); }, relay.inspection);
}

}  // namespace shoal::cluster
