#pragma once
// Outcome: the result of a transaction, which is the same on every replica. Keep this type small:
// thousands of outcomes are kept for each origin.

#include <cstdint>
#include <string_view>

#include "schema/base/bytes.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/status.hpp"
#include "storage/log/transaction.hpp"

namespace shoal::store {

inline constexpr uint64_t outcome_window = 4096;  // kept for each open origin

// Why a transaction was refused. The numbers are part of the storage format. `have` is
// Outcome::have.
enum class Refusal : uint8_t {
  none = 0,
  // Preconditions, in the order of log::Precondition.
  absent = 1,            // the object exists
  uid = 2,               // there is no such object, or it has another uid
  revision = 3,          // the object has changed; `have`: its revision, or 0 if it does not exist
  shard_epoch = 4,       // another node hosts the shard; `have`: the current epoch
  node_epoch = 5,        // `have`: the current epoch
  namespace_active = 6,  // the namespace does not exist or is terminating
  counter = 7,           // the counter would exceed its limit; `have`: its value
  claim = 8,             // another holder has the value
  placement_sequence = 9,  // `have`: the current placement sequence
  // The cluster's level is higher, or the raise skips a level; `have`: the current level.
  feature_level = 10,
  // Writes and records.
  missing = 20,      // the object to delete does not exist
  stale_epoch = 21,  // the new epoch is not higher; `have`: the current epoch
  // The proposal itself.
  malformed = 40,
  too_large = 41,
  format_level = 42,   // it uses a feature above the cluster's feature level
  cluster_epoch = 43,  // it belongs to an earlier cluster epoch
  origin = 44,         // the origin's instance is not open; `have`: the open instance, or 0
  // The sequence number is too old; whether it was committed is not known any more.
  below_window = 45,
  skipped = 46,  // the entry was skipped by an operator
};
std::string_view to_string(Refusal refusal);

struct Outcome {
  Refusal refusal = Refusal::none;
  uint32_t part = 0;  // the index of the precondition, write or record that refused
  uint64_t have = 0;  // the actual value, see Refusal
  Revision first;     // if committed: each write has its own revision, first..last in order
  Revision last;      // if no object changed, last is the current revision and first the next one
  // The digest_of() this outcome's transaction. 0 if the store refused it without checking it.
  uint64_t digest = 0;
  bool committed() const { return refusal == Refusal::none; }
  bool operator==(const Outcome&) const = default;
};

// Tells apart two encoded transactions that have the same origin and sequence number.
uint64_t digest_of(const Bytes& transaction);

// Converts an outcome to the Status that the API returns: conflict, already_exists, timeout and so
// on.
Status to_status(const Outcome& outcome);

struct TransactionOutcome {
  log::Origin origin;  // empty if the transaction was malformed
  OriginSequence sequence;
  Outcome outcome;
  bool repeated = false;    // the outcome of an earlier proposal; nothing was applied now
  bool remembered = false;  // the outcome was recorded now, under its origin
};

}  // namespace shoal::store
