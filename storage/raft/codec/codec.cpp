#include "storage/raft/codec.hpp"

#include <algorithm>

#include "schema/codec/mail/mail.hpp"
#include "storage/raft/codec/raft.capnp.hpp"

namespace shoal::raft {

Bytes encode(const Message& message) {
  return mail::encode(message).bytes;
}

Result<Message> decode_message(Bytes bytes) {
  return mail::decode<Message>(mail::Encoded{std::move(bytes)});
}

Bytes encode(const SnapshotMeta& meta) {
  return mail::encode(meta).bytes;
}

Result<SnapshotMeta> decode_snapshot_meta(Bytes bytes) {
  return mail::decode<SnapshotMeta>(bytes);
}

Status check_order(const Membership& m) {
  for (const auto* ids :
       {&m.voters, &m.voters_outgoing, &m.learners, &m.learners_next, &m.witnesses}) {
    const bool has_zero = !ids->empty() && !ids->front();
    if (has_zero || std::ranges::adjacent_find(*ids, std::greater_equal()) != ids->end())
      return {Code::bad_request, "raft: the members are not sorted"};
  }
  return {};
}

}  // namespace shoal::raft
