#pragma once
// Encodes and decodes Raft messages in the format of schema/messages/raft.capnp. Pure. Encoding
// copies each payload once; decoded entries are slices of the received buffer and are not copied.
// The input may be any bytes: if they are not a well-formed message, the result is an error Status.

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"
#include "storage/raft/types.hpp"

namespace shoal::raft {

Bytes encode(const Message& message);
[[nodiscard]] Result<Message> decode_message(Bytes bytes);

// The metadata of a snapshot. It is stored next to the snapshot and sent before its chunks.
Bytes encode(const SnapshotMeta& meta);
[[nodiscard]] Result<SnapshotMeta> decode_snapshot_meta(Bytes bytes);

// The decoder refuses a membership whose lists are not sorted, or contain an id twice or the id 0.
Status check_order(const Membership& membership);

}  // namespace shoal::raft
