#pragma once
// Membership changes: computes the membership that results from a change, and encodes changes for
// log entries. Pure. A malformed or forbidden change has no effect, and this is the same on every
// member, because the membership depends only on the log.

#include "schema/base/result.hpp"
#include "storage/raft/types.hpp"

namespace shoal::raft {

constexpr size_t conf_changes_max = 64;
constexpr size_t conf_context_bytes_max = 4096;

// Errors:
// - conflict: the membership is already joint (or, for a change that leaves the joint state, not
//   joint).
// - invalid: no voter that can lead would remain; or a witness, which has no state, would become a
//   replica, or a replica a witness; or more than one voter would change without a joint state.
[[nodiscard]] Result<Membership> change_membership(const Membership& before,
                                                   const ConfChange& change);

// Encodes a change for a log entry, format version 1: version, transition, count (u16), then kind
// (u8) and id (u64) of each change, then the context. Integers are little-endian.
Bytes encode(const ConfChange& change);
[[nodiscard]] Result<ConfChange> decode_conf_change(const Bytes& bytes);

}  // namespace shoal::raft
