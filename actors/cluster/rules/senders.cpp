#include "actors/cluster/rules/peer_messages.hpp"

namespace shoal::cluster {
namespace {

bool may_send_raft(const Member& sender, raft::MessageType type) {
  switch (type) {
    case raft::MessageType::append_reply:
    case raft::MessageType::heartbeat_reply:
    case raft::MessageType::pre_vote_reply:
    case raft::MessageType::vote_reply:
      return true;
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

  bool operator()(const Addresses&) const { return true; }
  bool operator()(const DiskReport&) const { return true; }
  bool operator()(const Program&) const { return true; }
  bool operator()(const raft::Message& m) const { return may_send_raft(sender, m.type); }
  bool operator()(const Chunk&) const { return sender.has_replica(); }
  bool operator()(const AskController&) const { return sender.has_replica(); }
  bool operator()(const MemberList&) const { return !sender.witness; }
  bool operator()(const Observation&) const { return true; }
  bool operator()(const TransferRequest&) const { return !sender.witness; }
  bool operator()(const Inspection&) const { return !sender.witness; }
  bool operator()(const ReportedHashes&) const { return !sender.witness; }
  bool operator()(const Transactions&) const { return !sender.witness; }
};

}  // namespace

bool role_allows(const Member& sender, const PeerMail& message) {
  return !sender.worker && std::visit(SenderRules{sender}, message);
}

}  // namespace shoal::cluster
