#include "actors/cluster/rules/senders.hpp"

namespace shoal::cluster {
namespace {

bool may_send_raft(const Member& sender, raft::MessageType type) {
  switch (type) {
    case raft::MessageType::append_reply:
    case raft::MessageType::heartbeat_reply:
    case raft::MessageType::pre_vote_reply:
    case raft::MessageType::vote_reply:
      return !sender.worker;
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

// A new message does not compile until it has a rule here.
struct SenderRules {
  const Member& sender;
  bool may_get_replica() const { return !(sender.worker && sender.worker_only); }

  bool operator()(const Addresses&) const { return true; }
  bool operator()(const DiskReport&) const { return true; }
  bool operator()(const Program&) const { return true; }
  bool operator()(const raft::Message& m) const { return may_send_raft(sender, m.type); }
  bool operator()(const Chunk&) const { return sender.has_replica(); }
  // The receiver may have missed that a worker has got a replica, and learns it from the list
  // of members. Observations are not repeated, so it must accept them before.
  bool operator()(const MemberList&) const { return !sender.witness && may_get_replica(); }
  bool operator()(const Observation&) const { return may_get_replica(); }
  bool operator()(const ChangesRequest&) const { return !sender.witness; }
  bool operator()(const FeedRequest&) const { return !sender.witness; }
  bool operator()(const ForwardedRead&) const { return !sender.witness; }
  bool operator()(const Inspection&) const { return !sender.witness; }
  bool operator()(const Relay&) const { return !sender.witness; }
  bool operator()(const ReportedHashes&) const { return !sender.witness; }
  bool operator()(const Transactions&) const { return !sender.witness; }
};

}  // namespace

bool role_allows(const Member& sender, const PeerMail& message) {
  return std::visit(SenderRules{sender}, message);
}

}  // namespace shoal::cluster
