#include "actors/cluster/snapshots/snapshot_transfers.hpp"

#include <deque>

#include "actors/cluster/rules/snapshot_window.hpp"

namespace shoal::cluster {

struct SnapshotTransfers::Transfer {
  TransferRequest ask;  // the request that started the transfer
  NodeName to;
  MonoTime began{};
  bool waits_for_link = false;
  raft::SnapshotMeta meta;                        // metadata that is sent with every part
  std::unique_ptr<store::SnapshotSource> source;  // null before the first and after the last read
  uint64_t number = 0;                            // of the next part to read
  SnapshotWindow window;
  // When each part was sent, and how many were in flight then.
  std::deque<std::pair<MonoTime, size_t>> inflight;
  bool all_read = false;
  uint64_t taken = 0;
  std::optional<Status> ended;
  // Callbacks that wait for progress, each with the number of parts that it has seen.
  std::vector<std::pair<uint64_t, Callback>> waiters;
};

void SnapshotTransfers::take_request(const TransferRequest& ask) {
  follow({ask.receiver, ask.at_least, ask.seen},
         [reply = ask.reply](Result<TransferProgress> progress) {
           reply.answer(std::move(progress));
         });
}

void SnapshotTransfers::follow(const TransferRequest& ask, Callback callback) {
  cluster_->read_later([weak = weak_from_this(), ask, callback = std::move(callback)]() mutable {
    if (auto self = weak.lock()) self->follow_here(ask, std::move(callback));
  });
}

void SnapshotTransfers::follow_here(const TransferRequest& ask, Callback callback) {
  const bool begins = ask.seen == 0 || ask.seen == only_the_end;
  if (begins) forget_ended();
  if (auto found = transfers_.find(ask.receiver); found != transfers_.end()) {
    const auto transfer = found->second;
    transfer->waiters.emplace_back(ask.seen, std::move(callback));
    return send_progress(*transfer);
  }
  const auto to = cluster_->directory.find(ask.receiver);
  if (!begins || !to || to->witness || !cluster_->setup.self.has_replica())
    return callback(Status(Code::not_found, "this node is not sending that snapshot"));
  auto transfer = std::make_shared<Transfer>();
  transfer->ask = ask;
  transfer->to = to->name;
  transfer->began = cluster_->setup.clock->mono();
  transfer->waiters.emplace_back(ask.seen, std::move(callback));
  transfers_.emplace(ask.receiver, transfer);
  transfer->waits_for_link = true;
  if (cluster_->is_up(transfer->to, LinkClass::bulk)) begin(transfer);
}

void SnapshotTransfers::reached(const NodeName& peer) {
  cluster_->read_later([weak = weak_from_this(), peer] {
    auto self = weak.lock();
    const auto member = self ? self->cluster_->directory.find(peer) : std::nullopt;
    if (!member || !self->cluster_->is_up(peer, LinkClass::bulk)) return;
    auto found = self->transfers_.find(member->id);
    if (found == self->transfers_.end()) return;
    const auto transfer = found->second;
    if (transfer->waits_for_link && !self->gave_up(*transfer)) self->begin(transfer);
  });
}

// The leader that requested a transfer without a link has chosen another member by now.
bool SnapshotTransfers::gave_up(Transfer& transfer) {
  if (cluster_->setup.clock->mono() - transfer.began <= transfer_link_timeout) return false;
  end(transfer, {Code::unavailable, "there is no link to " + transfer.to});
  return true;
}

// Removes transfers that have ended or have waited for a link for too long.
void SnapshotTransfers::forget_ended() {
  std::erase_if(transfers_, [&](const auto& each) {
    auto& transfer = *each.second;
    return transfer.ended || (transfer.waits_for_link && gave_up(transfer));
  });
}

void SnapshotTransfers::begin(const TransferPtr& transfer) {
  transfer->waits_for_link = false;
  cluster_->setup.disk->export_snapshot([weak = weak_from_this(), cluster = cluster_,
                                         transfer](Result<replica::Disk::Exported> exported) {
    auto result = std::make_shared<Result<replica::Disk::Exported>>(std::move(exported));
    cluster->read_later([weak, transfer, result] {
      if (auto self = weak.lock()) self->exported(transfer, std::move(*result));
    });
  });
}

void SnapshotTransfers::exported(const TransferPtr& transfer,
                                 Result<replica::Disk::Exported> exported) {
  if (!exported.ok()) return end(*transfer, exported.status());
  if (exported->meta.index < transfer->ask.at_least)
    return end(*transfer, {Code::unavailable,
                           "the state of this node is older than the start of the leader's log"});
  transfer->meta = exported->meta;
  transfer->source = std::move(exported->source);
  read_chunk(transfer);
}

void SnapshotTransfers::read_on(const TransferPtr& transfer) {
  cluster_->read_later([weak = weak_from_this(), transfer] {
    if (auto self = weak.lock()) self->read_chunk(transfer);
  });
}

void SnapshotTransfers::read_chunk(const TransferPtr& transfer) {
  if (!transfer->source || transfer->all_read ||
      transfer->inflight.size() >= transfer->window.inflight_max())
    return;
  auto part = transfer->source->chunk(transfer->number);
  if (!part.ok()) return end(*transfer, part.status());
  Chunk chunk{transfer->meta, transfer->number, part->data()[store::chunk_last_at] != 0, *part};
  transfer->all_read = chunk.last;
  ++transfer->number;
  transfer->inflight.emplace_back(cluster_->setup.clock->mono(), transfer->inflight.size() + 1);
  chunk.reply = Reply<Done>(
      [weak = weak_from_this(), cluster = cluster_, transfer](const Result<Done>& answer) {
        cluster->read_later([weak, transfer, taken = answer.status()] {
          if (auto self = weak.lock()) self->answered(transfer, taken);
        });
      });
  cluster_->request(transfer->to, std::move(chunk), chunk_deadline);
  read_on(transfer);
}

void SnapshotTransfers::answered(const TransferPtr& transfer, const Status& taken) {
  if (!transfer->source) return;
  const auto [sent, were] = transfer->inflight.front();
  transfer->inflight.pop_front();
  if (!taken.ok()) return end(*transfer, taken);
  transfer->window.taken(cluster_->setup.clock->mono() - sent, were);
  ++transfer->taken;
  if (transfer->all_read && transfer->inflight.empty()) return end(*transfer, {});
  send_progress(*transfer);
  read_chunk(transfer);
}

void SnapshotTransfers::end(Transfer& transfer, Status status) {
  transfer.source.reset();
  transfer.waits_for_link = false;
  transfer.ended = std::move(status);
  send_progress(transfer);
}

void SnapshotTransfers::send_progress(Transfer& transfer) {
  if (transfer.ended && !transfer.ended->ok()) {
    for (auto& [seen, callback] : std::exchange(transfer.waiters, {})) callback(*transfer.ended);
    return;
  }
  const TransferProgress progress{transfer.taken, transfer.ended.has_value(), transfer.meta};
  std::erase_if(transfer.waiters, [&](auto& waiter) {
    const bool due = progress.done || progress.taken > waiter.first;
    if (due) waiter.second(progress);
    return due;
  });
}

}  // namespace shoal::cluster
