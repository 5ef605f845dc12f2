#include "actors/cluster/rules/edge_messages.hpp"

#include "actors/cluster/rules/message_io.hpp"
#include "schema/messages/cluster.capnp.h"
#include "storage/raft/codec.hpp"

namespace shoal::cluster {

Bytes encode(const ChangesRequest& request) {
  capnp::MallocMessageBuilder message;
  auto out = message.initRoot<wire::ChangesRequest>();
  out.setApplied(request.applied.value);
  out.setLeader(request.leader.value);
  out.setTerm(request.term.value);
  return io::flat(message);
}

Result<ChangesRequest> decode_changes_request(const Bytes& bytes) {
  return io::read<wire::ChangesRequest>(bytes.view(), [](auto in) -> Result<ChangesRequest> {
    return ChangesRequest{{in.getApplied()}, {in.getLeader()}, {in.getTerm()}};
  });
}

Bytes encode(const ChangesAnswer& answer) {
  raft::Message log;
  log.entries = answer.entries;
  log.snapshot = answer.group;
  capnp::MallocMessageBuilder message;
  auto out = message.initRoot<wire::ChangesAnswer>();
  out.setLeader(answer.leader.value);
  out.setTerm(answer.term.value);
  out.setNeedsSnapshot(answer.needs_snapshot);
  out.setLog(io::data(raft::encode(log).view()));
  return io::flat(message);
}

Result<ChangesAnswer> decode_changes_answer(const Bytes& bytes, LogIndex applied) {
  return io::read<wire::ChangesAnswer>(bytes.view(), [&](auto in) -> Result<ChangesAnswer> {
    SHOAL_ASSIGN(raft::Message log, raft::decode_message(Bytes::copy(io::view(in.getLog()))));
    for (const auto& entry : log.entries) {
      applied = applied.next();
      if (entry.index != applied) return Status(Code::bad_request, "the entries have a gap");
    }
    return ChangesAnswer{{in.getLeader()},
                         {in.getTerm()},
                         in.getNeedsSnapshot(),
                         std::move(log.entries),
                         log.snapshot.value_or(raft::SnapshotMeta())};
  });
}

Bytes encode_read_index(LogIndex index) {
  capnp::MallocMessageBuilder message;
  message.initRoot<wire::ReadIndexAnswer>().setIndex(index.value);
  return io::flat(message);
}

Result<LogIndex> decode_read_index(const Bytes& bytes) {
  return io::read<wire::ReadIndexAnswer>(bytes.view(), [](auto in) -> Result<LogIndex> {
    if (!in.getIndex()) return Status(Code::bad_request, "the read index is missing");
    return LogIndex{in.getIndex()};
  });
}

Bytes encode(const Relayed& relayed) {
  capnp::MallocMessageBuilder message;
  auto out = message.initRoot<wire::Relayed>();
  out.setTo(relayed.to);
  out.setType(static_cast<uint32_t>(relayed.type));
  out.setBulk(relayed.lane == LinkClass::bulk);
  out.setPayload(io::data(relayed.payload.view()));
  return io::flat(message);
}

Result<Relayed> decode_relayed(const Bytes& bytes) {
  return io::read<wire::Relayed>(bytes.view(), [](auto in) -> Result<Relayed> {
    for (auto type : {PeerFrame::status, PeerFrame::raft_status, PeerFrame::actor_tree,
                      PeerFrame::actor_kill, PeerFrame::pod_usage})
      if (peer_frame(in.getType()) == type)
        return Relayed{io::text(in.getTo()), type,
                       in.getBulk() ? LinkClass::bulk : LinkClass::control,
                       Bytes::copy(io::view(in.getPayload()))};
    return Status(Code::forbidden, "this type of request is not relayed");
  });
}

}  // namespace shoal::cluster
