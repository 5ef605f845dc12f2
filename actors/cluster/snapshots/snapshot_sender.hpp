#pragma once
// SnapshotSender runs on the leader and sends snapshots to members that Raft selects. If possible,
// it asks a follower to send its state instead (a delegate). Afterwards, it sends Raft's message
// with the metadata of the state that the member received. If a delegate refuses, dies or makes no
// progress, the next one is tried, and finally this node itself. There is at most one snapshot in
// flight to each member. Thread safe. For this folder only.

#include <map>
#include <memory>
#include <set>

#include "actors/cluster/snapshots/snapshot_transfers.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::cluster {

// Time allowed for each part. The first part also includes waiting for a link and preparing the
// snapshot.
inline constexpr Duration delegate_timeout = std::chrono::seconds(3);

class SnapshotSender : public std::enable_shared_from_this<SnapshotSender> {
 public:
  SnapshotSender(ClusterContextPtr cluster, std::shared_ptr<SnapshotTransfers> transfers)
      : cluster_(std::move(cluster)), transfers_(std::move(transfers)) {}
  // Reports the result to Raft with a SnapshotReport.
  void send(raft::Message message, const Member& to);

 private:
  // A snapshot in flight. After it has started, it is used only on the thread that reads snapshots.
  struct Sending {
    NodeName to;
    raft::Message message;  // sent after all parts
    std::set<MemberId> tried;
    std::optional<MemberId> delegate;  // nothing: this node sends the snapshot
    LogIndex at_least;  // the snapshot must reach this index, so that the leader's log continues it
  };
  using SendingPtr = std::shared_ptr<Sending>;
  void choose(const SendingPtr& sending);
  void chosen(const SendingPtr& sending, const Result<raft::RaftStatus>& status);
  void ask(const SendingPtr& sending, const NodeName& delegate, uint64_t seen);
  void heard(const SendingPtr& sending, const NodeName& delegate,
             const Result<TransferProgress>& progress);
  void send_own_state(const SendingPtr& sending);
  void arrived(const SendingPtr& sending, const raft::SnapshotMeta& meta);
  void end(const SendingPtr& sending, bool delivered);
  std::set<MemberId> reached() const;
  std::set<MemberId> delegates() const;

  ClusterContextPtr cluster_;
  std::shared_ptr<SnapshotTransfers> transfers_;
  mutable Mutex mutex_;
  std::map<MemberId, SendingPtr> sending_ GUARDED_BY(mutex_);  // by receiver
};

}  // namespace shoal::cluster
