#pragma once
// The contents of log entries (schema/messages/log.capnp, docs/internals/formats.md) and their
// encoding. Pure. Decoding accepts any bytes and never throws. Its errors are Code::bad_request,
// Code::too_large if a limit below is exceeded, and Code::unavailable if the message needs a higher
// feature level than the given one. The bodies of objects are not decoded.

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/log/level/feature_level.hpp"
#include "storage/log/object_header.hpp"

namespace shoal::log {

// Limits. They are checked before a transaction is proposed and again when it is applied.
inline constexpr size_t entry_bytes_max = 16u << 20;
inline constexpr size_t entry_transactions_max = 4096;
inline constexpr size_t transaction_bytes_max = 4u << 20;
inline constexpr size_t transaction_parts_max = 4096;  // each of preconditions, writes and records
inline constexpr size_t key_bytes_max = 1024;          // also the limit for all other names
inline constexpr size_t write_indexes_max = 64;        // also the limit for touched nodes
inline constexpr size_t expiry_objects_max = 4096;     // deleted by one expiry record

// The proposer of a transaction: a controller shard with its epoch, or a process of a node.
// Together with a sequence number, it identifies a transaction that is proposed again. Opening an
// origin with a higher instance closes the lower ones.
struct Origin {
  std::string name;  // "shard/deployments-0", or node_origin()
  // A shard's epoch, or a process's start time (Unix ns), increased if necessary.
  uint64_t instance = 0;
  auto operator<=>(const Origin&) const = default;
};
std::string node_origin(std::string_view node);  // "node/n1"

// Preconditions: conditions that are checked when the transaction is applied. If one does not hold,
// the whole transaction is refused.
namespace precondition {
struct Absent {
  std::string key;
  bool operator==(const Absent&) const = default;
};
struct HasUid {
  std::string key;
  Uid uid;
  bool operator==(const HasUid&) const = default;
};
struct AtRevision {
  std::string key;
  Revision revision;
  bool operator==(const AtRevision&) const = default;
};
struct AtShardEpoch {
  std::string shard;
  ShardEpoch epoch;
  bool operator==(const AtShardEpoch&) const = default;
};
struct AtNodeEpoch {
  NodeName node;
  NodeEpoch epoch;
  bool operator==(const AtNodeEpoch&) const = default;
};
// The object with this key exists and is not being deleted. It is a namespace, or the definition of
// a custom resource.
struct NamespaceActive {
  std::string key;
  bool operator==(const NamespaceActive&) const = default;
};
// Adds `delta` to the counter. Refused if `delta` is positive and the result would exceed `limit`.
// The counter never becomes negative.
struct Counter {
  std::string counter;
  int64_t delta = 0;
  int64_t limit = 0;
  bool operator==(const Counter&) const = default;
};
// Claims `value` in a pool for `holder`. Refused if another holder has it.
struct Claim {
  std::string pool;
  std::string value;
  std::string holder;
  bool operator==(const Claim&) const = default;
};
struct PlacementSequence {
  NodeName node;
  uint64_t sequence = 0;
  bool operator==(const PlacementSequence&) const = default;
};
// The cluster's feature level is at most this one. Requires feature level 2.
struct LevelAtMost {
  uint32_t level = 0;
  bool operator==(const LevelAtMost&) const = default;
};
}  // namespace precondition
using Precondition =
    std::variant<precondition::Absent, precondition::HasUid, precondition::AtRevision,
                 precondition::AtShardEpoch, precondition::AtNodeEpoch,
                 precondition::NamespaceActive, precondition::Counter, precondition::Claim,
                 precondition::PlacementSequence, precondition::LevelAtMost>;

// Writes or deletes one object. A transaction may contain each key only once.
struct Write {
  std::string key;
  Uid uid;
  uint32_t flags = 0;  // store::ObjectFlag
  std::vector<IndexKey> indexes;
  std::vector<NodeName> touched_nodes;  // the placement sequences of these nodes increase by one
  Encoding encoding = Encoding::plain;
  std::optional<Bytes> body;  // nothing: delete the object
  bool operator==(const Write&) const = default;
};

// Records: changes of replicated state that is not an API object. They do not increase the
// revision; only the deletions of an Expiry do.
namespace record {
// Opens an origin and deletes the outcomes of its earlier instances. Refused unless the instance is
// higher than all of them.
struct OriginOpen {
  std::string origin;
  uint64_t instance = 0;
  bool operator==(const OriginOpen&) const = default;
};
// Raises a shard's epoch and makes `node` its host. Refused unless the epoch is higher than the
// current one.
struct ShardEpochRaise {
  std::string shard;
  ShardEpoch epoch;
  NodeName node;
  bool operator==(const ShardEpochRaise&) const = default;
};
struct NodeEpochRaise {
  NodeName node;
  NodeEpoch epoch;
  bool operator==(const NodeEpochRaise&) const = default;
};
struct CounterAdd {
  std::string counter;
  int64_t delta = 0;
  bool operator==(const CounterAdd&) const = default;
};
struct CounterSet {
  std::string counter;
  int64_t value = 0;
  bool operator==(const CounterSet&) const = default;
};
// Claims a value for `holder`, even if another holder has it. Only for repairs; normal writers use
// precondition::Claim.
struct Claim {
  std::string pool;
  std::string value;
  std::string holder;
  bool operator==(const Claim&) const = default;
};
// Releases a claimed value. Has no effect if another holder has it.
struct Release {
  std::string pool;
  std::string value;
  std::string holder;
  bool operator==(const Release&) const = default;
};
struct PlacementSequence {
  NodeName node;
  bool operator==(const PlacementSequence&) const = default;
};
// Deletes the history up to this revision.
struct Compaction {
  Revision revision;
  bool operator==(const Compaction&) const = default;
};
// Deletes up to `limit` objects with this key prefix that were last changed at revision `up_to` or
// earlier, in key order. Each deletion gets a revision, like any other.
struct Expiry {
  std::string prefix;
  Revision up_to;
  uint32_t limit = 0;
  bool operator==(const Expiry&) const = default;
};
// Raises the cluster's feature level. Refused unless the new level is the current one + 1.
struct FeatureLevel {
  uint32_t level = 0;
  bool operator==(const FeatureLevel&) const = default;
};
// Makes all replicas skip the entry at this index, because applying it crashes them.
struct Skip {
  LogIndex index;
  bool operator==(const Skip&) const = default;
};
}  // namespace record
using Record = std::variant<record::OriginOpen, record::ShardEpochRaise, record::NodeEpochRaise,
                            record::CounterAdd, record::CounterSet, record::Claim, record::Release,
                            record::PlacementSequence, record::Compaction, record::Expiry,
                            record::FeatureLevel, record::Skip>;

struct Transaction {
  Origin origin;
  OriginSequence sequence;  // starts at 1
  std::string user;
  TraceId trace;
  uint64_t cause = 0;  // the id of the message that caused this transaction
  std::vector<Precondition> preconditions;
  std::vector<Write> writes;
  std::vector<Record> records;
  bool operator==(const Transaction&) const = default;
};

struct Entry {
  ClusterEpoch cluster_epoch;  // 0 at first; changes when the cluster is restored or recovered
  WallTime time{};             // set by the leader; never lower than that of the previous entry
  // Encoded; one of them may be malformed without affecting the others.
  std::vector<Bytes> transactions;
};

// Returns the lowest feature level at which the cluster can apply this. encode() stores it.
uint32_t level_of(const Precondition& precondition);
uint32_t level_of(const Transaction& transaction);

// Checks the limits, so that every encoded transaction can be applied.
[[nodiscard]] Result<Bytes> encode(const Transaction& transaction);
// `level` is the cluster's feature level; transactions of a higher level are refused. The default
// is the highest level that this program knows.
[[nodiscard]] Result<Transaction> decode_transaction(const Bytes& bytes,
                                                     uint32_t level = Levels{}.highest);

// Combines encoded transactions into one entry (group commit). They are copied, not encoded again.
[[nodiscard]] Result<Bytes> encode_entry(ClusterEpoch epoch, WallTime time,
                                         std::span<const Bytes> transactions);
// The returned transactions are slices of `bytes`. They are not decoded or checked.
[[nodiscard]] Result<Entry> decode_entry(const Bytes& bytes, uint32_t level = Levels{}.highest);

// The work that only the Raft leader does is fenced like that of a controller: it is a shard with
// an epoch. This epoch is not stored. It is the term of the entry that is being applied. Pure.
inline constexpr std::string_view leader_shard = "leader";

// Holds only in an entry that the leader of this term has appended. If the transaction is sent
// again after a failover, it is refused.
inline Precondition in_term(Term term) {
  return precondition::AtShardEpoch{std::string(leader_shard), ShardEpoch{term.value}};
}

// A transaction as a part of a message between actors (schema/messages/log.capnp). It may be
// incomplete or too large for the log, because the proposer completes and checks it. Pure.
Bytes to_message(const Transaction& transaction);
Status from_message(const Bytes& message, Transaction& transaction);
// For traces: the user and the keys, but not the objects.
std::string describe(const Transaction& transaction);

// The error for a part that exceeds one of the limits above.
Status too_large(std::string_view what, size_t size);
// Checks sizes and counts, and refuses empty names and keys that occur twice.
[[nodiscard]] Status check_bounds(const Transaction& transaction);

}  // namespace shoal::log
