#pragma once
// SnapshotTransfers sends this node's state to members that need a snapshot. It does so as the
// leader or on behalf of the leader. Parts are sent in order, and rules/snapshot_window.hpp limits
// how many are in flight. There is at most one transfer to each member. A transfer fails if a part
// is not accepted in time; the total time is not limited. Its result is kept until it is requested.
// Thread safe. For this folder only.

#include <map>
#include <memory>
#include <vector>

#include "actors/cluster/context/cluster_context.hpp"

namespace shoal::cluster {

inline constexpr Duration chunk_deadline = std::chrono::seconds(10);
// How long a transfer waits for a link to the receiver, which may have just started.
inline constexpr Duration transfer_link_timeout = std::chrono::seconds(2);
inline constexpr uint64_t only_the_end = UINT64_MAX;

class SnapshotTransfers : public std::enable_shared_from_this<SnapshotTransfers> {
 public:
  explicit SnapshotTransfers(ClusterContextPtr cluster) : cluster_(std::move(cluster)) {}

  using Callback = std::function<void(Result<TransferProgress>)>;
  // Starts a transfer to ask.receiver or, if ask.seen > 0, follows the current one. Calls
  // `callback` when more than ask.seen parts were accepted or when the transfer has ended.
  // `callback` runs on the thread that reads snapshots; it is not called if this node stops.
  void follow(const TransferRequest& ask, Callback callback);
  // Handles a request by another member.
  void take_request(const TransferRequest& ask);
  // A link to this member is available, so waiting transfers can start.
  void reached(const NodeName& peer);
  // Closes open snapshots. Call this after the thread that reads snapshots has ended.
  void close() { transfers_.clear(); }

 private:
  struct Transfer;
  using TransferPtr = std::shared_ptr<Transfer>;
  // The following functions run on the thread that reads snapshots.
  void follow_here(const TransferRequest& ask, Callback callback);
  void begin(const TransferPtr& transfer);
  void exported(const TransferPtr& transfer, Result<replica::Disk::Exported> exported);
  void read_on(const TransferPtr& transfer);
  void read_chunk(const TransferPtr& transfer);
  void answered(const TransferPtr& transfer, const Status& taken);
  bool gave_up(Transfer& transfer);
  void forget_ended();
  void end(Transfer& transfer, Status status);
  void send_progress(Transfer& transfer);

  ClusterContextPtr cluster_;
  std::map<MemberId, TransferPtr> transfers_;  // by receiver
};

}  // namespace shoal::cluster
