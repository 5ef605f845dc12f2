#pragma once
// Encodes and decodes Raft messages in the format of schema/messages/raft.capnp. Pure. Encoding
// copies each payload once; decoded entries are slices of the received buffer and are not copied.
// The input may be any bytes: if they are not a well-formed message, the result is an error Status.

#include "schema/base/bytes.hpp"
#include "schema/base/result.hpp"
#include "storage/raft/types.hpp"

namespace shoal::raft {

constexpr size_t entries_per_message_max = 65536;
constexpr size_t members_max = 1024;  // in each list of a Membership

Bytes encode(const Message& message);
[[nodiscard]] Result<Message> decode_message(Bytes bytes);

// The metadata of a snapshot. It is stored next to the snapshot and sent before its chunks.
Bytes encode(const SnapshotMeta& meta);
[[nodiscard]] Result<SnapshotMeta> decode_snapshot_meta(Bytes bytes);

}  // namespace shoal::raft
