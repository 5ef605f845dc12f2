#pragma once
// The messages between nodes, except those of Raft: their values and the payloads of their frames
// (schema/base/peer_frame.hpp). Decoding accepts any input and returns an error if it is
// malformed. Pure.

#include <string>
#include <vector>

#include "actors/cluster/rules/state_hashes.hpp"
#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/store/outcome.hpp"

namespace shoal::cluster {

// A part of a snapshot. Parts are sent in order, starting with 0.
struct Chunk {
  Bytes meta;  // raft::encode(SnapshotMeta) of the complete snapshot
  uint64_t number = 0;
  bool last = false;
  Bytes bytes;
};
Bytes encode(const Chunk& chunk);
[[nodiscard]] Result<Chunk> decode_chunk(const Bytes& bytes);

// The leader asks a member to send its state to `receiver`. The member answers with FeedProgress
// when the receiver has accepted more than `seen` parts. With `seen` = 0, the transfer starts.
struct FeedRequest {
  MemberId receiver;
  LogIndex at_least;  // minimum index of the state
  uint64_t seen = 0;
};
Bytes encode(const FeedRequest& ask);
[[nodiscard]] Result<FeedRequest> decode_feed_request(const Bytes& bytes);
struct FeedProgress {
  uint64_t taken = 0;  // number of accepted parts
  bool done = false;
  Bytes meta;  // as in Chunk
};
Bytes encode(const FeedProgress& news);
[[nodiscard]] Result<FeedProgress> decode_feed_progress(const Bytes& bytes);

// A program of this node requests the node's current state, one part after the other.
struct SnapshotRequest {
  uint64_t export_id = 0;  // 0: start a new export
  uint64_t number = 0;     // number of the part, starting with 0
};
Bytes encode(const SnapshotRequest& ask);
[[nodiscard]] Result<SnapshotRequest> decode_snapshot_request(const Bytes& bytes);
struct SnapshotPart {
  uint64_t export_id = 0;
  LogIndex applied;  // of the complete snapshot
  Term term;
  Bytes bytes;         // empty after the last part
  Bytes secrets = {};  // only after the last part: the cluster's keys (identity.hpp)
};
Bytes encode(const SnapshotPart& part);
[[nodiscard]] Result<SnapshotPart> decode_snapshot_part(const Bytes& bytes);

// What one node observes about another. `silent` also means that there is no connection.
enum class PeerHealth : uint8_t { alive, refused, silent };
struct Observation {
  NodeName peer;
  PeerHealth health = PeerHealth::alive;
};
Bytes encode(const Observation& observation);
[[nodiscard]] Result<Observation> decode_observation(const Bytes& bytes);

struct NodeStatus {
  MemberId member;
  std::string role;  // Leader, Voter, Learner
  Term term;
  LogIndex applied;
  LogIndex held_at;        // the entry before which it has stopped applying; 0: none
  LogIndex notified = {};  // the last entry that it has applied and told its actors about
  std::vector<Observation> unheard = {};
};
Bytes encode(const NodeStatus& status);
[[nodiscard]] Result<NodeStatus> decode_node_status(const Bytes& bytes);

// Sorted by index, at most state_hashes_kept. Decoding gives an empty list if the other node uses a
// different kind of hash.
Bytes encode(const std::deque<StateHash>& hashes);
[[nodiscard]] Result<std::deque<StateHash>> decode_state_hashes(const Bytes& bytes);

Bytes encode_skip(LogIndex index);
[[nodiscard]] Result<LogIndex> decode_skip(const Bytes& bytes);

Bytes encode(const store::Outcome& outcome);
[[nodiscard]] Result<store::Outcome> decode_outcome(const Bytes& bytes);

// An actor, as reported to other nodes.
struct ActorRow {
  std::string path;
  std::string kind;
  std::string state;
  uint64_t restarts = 0;
  uint64_t generation = 0;
  uint64_t mailbox_depth = 0;
  Duration oldest_message{};
  WallTime started{};
  uint64_t handled = 0;
  uint64_t quarantined = 0;
  std::string last_crash;
  std::string handling;
};
inline constexpr size_t actor_rows_max = 200'000;
Bytes encode(const std::vector<ActorRow>& rows);
[[nodiscard]] Result<std::vector<ActorRow>> decode_actor_rows(const Bytes& bytes);

// Packs transactions for the leader into frames of at most submit_bytes_max. A single larger
// transaction gets its own frame.
inline constexpr size_t submit_bytes_max = 1u << 20;
std::vector<Bytes> encode_submits(const std::vector<Bytes>& transactions);
// The results refer to the memory of `bytes`.
[[nodiscard]] Result<std::vector<Bytes>> decode_submit(const Bytes& bytes);

}  // namespace shoal::cluster
