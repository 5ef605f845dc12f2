#pragma once
// Transport sends Raft messages, writes for the leader and snapshots over the links, and delivers
// what arrives. It accepts Raft messages only from the member whose key was verified for the link.
// Thread safe. For this folder only.

#include <atomic>

#include "actors/cluster/rules/snapshot_backoff.hpp"
#include "actors/cluster/snapshots/snapshot_sender.hpp"
#include "schema/base/mutex.hpp"
#include "storage/replica/commit_pacing.hpp"
#include "storage/replica/heartbeat_repeater.hpp"

namespace shoal::cluster {

class Transport final : public replica::PeerSender, public std::enable_shared_from_this<Transport> {
 public:
  explicit Transport(ClusterContextPtr cluster);
  // Ends the thread that reads snapshots. Must not be called from one of its jobs.
  void close();
  // Supervises that thread. The simulator has none.
  const std::optional<ActorSpec>& reader_actor() const { return reader_actor_; }

  void send(const raft::Message& message) override;
  void set_repeated_heartbeats(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats,
                               MonoTime until) override;
  void renew_repeated_heartbeats(MonoTime until) override { repeated_heartbeats_.renew(until); }
  MonoTime heard(MemberId peer) const override;
  Duration round_trip(MemberId peer) const override;
  // Returns the frame to send to this peer instead of the link's own heartbeat.
  std::optional<Frame> beat(const NodeName& peer) const;
  void take_raft(const Member& sender, raft::Message message);
  void take_transactions(const Member& sender, std::vector<Bytes> transactions);
  // Saves a part of a snapshot on the thread that reads snapshots. The answer is sent when it is on
  // disk.
  void take_chunk(const NodeName& from, Chunk chunk);
  // Handles a leader's request to send this node's state to another member.
  void take_transfer_request(const TransferRequest& request) { transfers_->take_request(request); }
  void link_up(const NodeName& peer) { transfers_->reached(peer); }
  // Runs a job on the thread that reads snapshots, after those already waiting. Jobs are dropped
  // when this node stops.
  void on_reader(std::function<void()> job);
  // Report the state of a link to Raft.
  void peer_refused(const NodeName& peer);
  void peer_reached(const NodeName& peer);
  void peer_busy(const NodeName& peer, bool incoming);
  void peer_lost(const NodeName& peer);

 private:
  void send_snapshot(raft::Message message, const Member& to);
  void refuse_entries(const NodeName& witness);
  Status stage(const NodeName& from, const Chunk& chunk);
  Status may_begin(MemberId source, MonoTime now);

  ClusterContextPtr cluster_;
  replica::HeartbeatRepeater repeated_heartbeats_;
  replica::CommitPacing commit_pacing_;
  SnapshotBackoff snapshot_backoff_;  // for incoming snapshots; used on the snapshot thread only
  // Reads snapshots, so that neither links nor applying entries are delayed.
  std::unique_ptr<Executor> reader_ GUARDED_BY(mutex_);
  Mutex mutex_;
  std::optional<ActorSpec> reader_actor_;
  std::shared_ptr<SnapshotTransfers> transfers_;
  std::shared_ptr<SnapshotSender> sender_;
  std::atomic<bool> forgery_logged_{false};
};

}  // namespace shoal::cluster
