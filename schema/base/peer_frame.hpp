#pragma once
// The types of the messages between nodes (Frame::type). The numbers are part of the network
// protocol and must not change; add new types at the end. Unknown types are dropped. Pure.
//
// Each comment states the kind of frame, the connection (control, bulk, or a client on the same
// node) and the content.

#include <cstdint>
#include <optional>

namespace shoal {

enum class PeerFrame : uint32_t {
  raft = 1,    // message, control: a Raft message (schema/messages/raft.capnp)
  submit = 2,  // message, control: transactions for the leader's log
  snapshot_chunk =
      3,            // request, bulk: a part of a state snapshot, before raft's `snapshot` message
  observation = 4,  // message, control: what the sender sees of another node
  status = 5,       // request, control: role, term and applied index of the receiver
  actor_tree = 6,   // request, bulk: the receiver's actors
  actor_kill = 7,   // request, control: kills the actor of this path
  raft_status = 8,  // request, control: what the receiver knows of the log and its group, as JSON
  propose = 9,      // request, from clients: one transaction; answered with its outcome
  members = 10,     // message, bulk: all members, for whom its own state does not tell
  snapshot_read = 11,  // request, from clients: a part of this node's state as it stands
  state_hashes = 12,   // message, control: of the sender's state at the newest compared entries
  skip = 13,           // request, from clients: that the cluster skip an entry which kills
  program = 14,        // message, control: the sender's member record, with what its program knows
  snapshot_feed = 15,  // request, control: have the receiver send its state to another member
  disk = 16,           // message, control: the room on the sender's disk
  remove_member = 17,  // request, from clients: the name of a member that is gone for good
  addresses = 18,      // message, control: where the sender and its neighbours say that they listen
  changes = 19,        // request, bulk: an edge node asks a replica for the next applied entries
  read_index = 20,     // request, control: an edge node asks the leader for a read index
  relay = 21,          // request, either: an edge node asks another one through a replica
  pod_usage = 22,      // request, bulk: samples of the receiver's pods (usage.capnp)
  rotate = 23,         // request, from clients: a step of a key rotation; answered with its status
  join_tokens = 24,    // request, from clients: creates, lists or revokes tokens (tokens.hpp)
  kubeconfig = 25,     // request, from clients: "SECONDS [SERVER]"; answered with a kubeconfig
  kill_process = 26,   // request, from clients: the receiver's name; its process kills itself
};

constexpr std::optional<PeerFrame> peer_frame(uint32_t type) {
  if (type < static_cast<uint32_t>(PeerFrame::raft) ||
      type > static_cast<uint32_t>(PeerFrame::kill_process))
    return std::nullopt;
  return static_cast<PeerFrame>(type);
}

}  // namespace shoal
