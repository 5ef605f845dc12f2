#include "actors/cluster/rules/senders.hpp"

namespace shoal::cluster {

bool role_allows(const Member& sender, PeerFrame type) {
  switch (type) {
    case PeerFrame::addresses:
    case PeerFrame::disk:
    case PeerFrame::program:
      return true;
    case PeerFrame::raft:
      return !sender.edge;
    case PeerFrame::snapshot_chunk:
      return sender.has_replica();
    // The receiver may have missed that an edge node has got a replica, and learns it from the list
    // of members. Observations are not repeated, so it must accept them before.
    case PeerFrame::members:
      return !sender.witness && !(sender.edge && sender.edge_only);
    case PeerFrame::observation:
      return !(sender.edge && sender.edge_only);
    case PeerFrame::actor_kill:
    case PeerFrame::actor_tree:
    case PeerFrame::changes:
    case PeerFrame::pod_usage:
    case PeerFrame::raft_status:
    case PeerFrame::read_index:
    case PeerFrame::relay:
    case PeerFrame::snapshot_feed:
    case PeerFrame::state_hashes:
    case PeerFrame::status:
    case PeerFrame::submit:
      return !sender.witness;
    // Only programs on the receiver's own machine send these.
    case PeerFrame::join_tokens:
    case PeerFrame::kill_process:
    case PeerFrame::kubeconfig:
    case PeerFrame::propose:
    case PeerFrame::remove_member:
    case PeerFrame::rotate:
    case PeerFrame::skip:
    case PeerFrame::snapshot_read:
      return false;
  }
  return false;
}

bool role_allows(const Member& sender, raft::MessageType type) {
  switch (type) {
    case raft::MessageType::append_reply:
    case raft::MessageType::heartbeat_reply:
    case raft::MessageType::pre_vote_reply:
    case raft::MessageType::vote_reply:
      return !sender.edge;
    // A witness never campaigns, leads or reads.
    case raft::MessageType::append:
    case raft::MessageType::heartbeat:
    case raft::MessageType::pre_vote:
    case raft::MessageType::read_index:
    case raft::MessageType::read_index_reply:
    case raft::MessageType::snapshot:
    case raft::MessageType::timeout_now:
    case raft::MessageType::vote:
      return sender.has_replica();
  }
  return false;
}

}  // namespace shoal::cluster
