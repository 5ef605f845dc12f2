#include "actors/cluster/snapshots/snapshot_sender.hpp"

#include "actors/cluster/rules/snapshot_source.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::cluster {

void SnapshotSender::send(raft::Message message, const Member& to) {
  auto sending = std::make_shared<Sending>();
  sending->to = to.name;
  sending->message = std::move(message);
  {
    Lock lock(mutex_);
    if (!sending_.emplace(to.id, sending).second) return;  // already in flight
  }
  choose(sending);
}

void SnapshotSender::choose(const SendingPtr& sending) {
  cluster_->setup.raft.send_unbounded(replica::GetStatus{Reply<raft::RaftStatus>(
      [weak = weak_from_this(), cluster = cluster_, sending](Result<raft::RaftStatus> status) {
        cluster->read_later([weak, sending, status = std::move(status)] {
          if (auto self = weak.lock()) self->chosen(sending, status);
        });
      })});
}

void SnapshotSender::chosen(const SendingPtr& sending, const Result<raft::RaftStatus>& status) {
  if (!status.ok()) return send_own_state(sending);
  SourceCriteria criteria{sending->message.to, reached(), delegates(), sending->tried};
  const auto source = choose_source(*status, *cluster_->directory.members(), criteria);
  const auto delegate = source ? cluster_->directory.find(*source) : std::nullopt;
  if (!delegate) return send_own_state(sending);
  {
    Lock lock(mutex_);
    sending->delegate = source;
  }
  sending->tried.insert(*source);
  sending->at_least = status->first.previous();
  log_info("snapshot_delegated", {{"from", delegate->name}, {"to", sending->to}});
  ask(sending, delegate->name, 0);
}

void SnapshotSender::ask(const SendingPtr& sending, const NodeName& delegate, uint64_t seen) {
  const Reply<TransferProgress> reply([weak = weak_from_this(), cluster = cluster_, sending,
                                       delegate](Result<TransferProgress> progress) {
    cluster->read_later([weak, sending, delegate, progress = std::move(progress)] {
      if (auto self = weak.lock()) self->heard(sending, delegate, progress);
    });
  });
  cluster_->request(delegate, TransferRequest{sending->message.to, sending->at_least, seen, reply},
                    delegate_timeout);
}

void SnapshotSender::heard(const SendingPtr& sending, const NodeName& delegate,
                           const Result<TransferProgress>& progress) {
  if (progress.ok() && progress->done) return arrived(sending, progress->meta);
  if (progress.ok()) return ask(sending, delegate, progress->taken);
  log_warning("snapshot_delegate_failed",
              {{"from", delegate}, {"to", sending->to}, {"reason", progress.status().message()}});
  choose(sending);
}

void SnapshotSender::send_own_state(const SendingPtr& sending) {
  {
    Lock lock(mutex_);
    sending->delegate.reset();
  }
  transfers_->follow({sending->message.to, {}, only_the_end},
                     [weak = weak_from_this(), sending](const Result<TransferProgress>& progress) {
                       auto self = weak.lock();
                       if (!self) return;
                       progress.ok() ? self->arrived(sending, progress->meta)
                                     : self->end(sending, false);
                     });
}

void SnapshotSender::arrived(const SendingPtr& sending, const raft::SnapshotMeta& meta) {
  auto& message = sending->message;
  // A state with a newer term means that this member is not the leader any more.
  if (meta.term > message.term) return end(sending, false);
  message.snapshot = meta;
  end(sending, cluster_->send(sending->to, message) == Sent::queued);
}

void SnapshotSender::end(const SendingPtr& sending, bool delivered) {
  {
    Lock lock(mutex_);
    sending_.erase(sending->message.to);
  }
  // Also reported after a success, because the message or its answer may be lost. Raft sends a
  // snapshot again only after such a report.
  cluster_->setup.raft.send_unbounded(replica::SnapshotReport{sending->message.to, delivered});
}

std::set<MemberId> SnapshotSender::reached() const {
  std::set<MemberId> up;
  const auto members = cluster_->directory.members();
  for (const auto& [name, member] : *members)
    if (name != cluster_->name() && cluster_->is_up(name)) up.insert(member.id);
  return up;
}

std::set<MemberId> SnapshotSender::delegates() const {
  Lock lock(mutex_);
  std::set<MemberId> out;
  for (const auto& [receiver, sending] : sending_)
    if (sending->delegate) out.insert(*sending->delegate);
  return out;
}

}  // namespace shoal::cluster
