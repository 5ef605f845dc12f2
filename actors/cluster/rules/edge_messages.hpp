#pragma once
// The messages between an edge node and replicas (schema/messages/cluster.capnp describes their
// fields). Decoding accepts any input and returns an error if it is malformed. Pure.

#include "schema/base/link.hpp"
#include "schema/base/peer_frame.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

struct ChangesRequest {
  LogIndex applied;
  MemberId leader;
  Term term;
};
Bytes encode(const ChangesRequest& request);
[[nodiscard]] Result<ChangesRequest> decode_changes_request(const Bytes& bytes);

struct ChangesAnswer {
  MemberId leader;
  Term term;
  bool needs_snapshot = false;
  std::vector<raft::Entry> entries;
  raft::SnapshotMeta group;  // a recent membership, not necessarily that of the last entry
};
Bytes encode(const ChangesAnswer& answer);
// Also fails if the entries do not follow `applied` without a gap.
[[nodiscard]] Result<ChangesAnswer> decode_changes_answer(const Bytes& bytes, LogIndex applied);

Bytes encode_read_index(LogIndex index);
[[nodiscard]] Result<LogIndex> decode_read_index(const Bytes& bytes);

struct Relayed {
  NodeName to;
  PeerFrame type = PeerFrame::status;
  LinkClass lane = LinkClass::control;
  Bytes payload;
};
Bytes encode(const Relayed& relayed);
// Accepts only the requests of live views, whose answers do not depend on the sender.
[[nodiscard]] Result<Relayed> decode_relayed(const Bytes& bytes);

}  // namespace shoal::cluster
