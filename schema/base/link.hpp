#pragma once
// Links: the connections between nodes. The real implementation (actors/net/link) uses TLS over
// TCP; in the simulator, frames pass through a queue. There are two connections to each peer:
// *control* for heartbeats and Raft, whose loss is evidence that the peer is dead, and *bulk* for
// snapshots and forwarded streams.
//
// All functions are thread safe and return at once. Callbacks for the same peer are called one at a
// time, on a thread of the implementation; they must only put a message into a mailbox. Queues are
// bounded, and send() reports when one is full.

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "schema/base/frame.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal {

enum class LinkClass : uint8_t { control, bulk };

enum class LinkDown : uint8_t {
  closed,        // the connection was closed; a reconnect is in progress
  peer_refused,  // it was closed, and an immediate reconnect was refused: no process listens there
  silent,        // nothing arrived within the timeout, which depends on measured latency
  wrong_peer,    // the peer has a different key than expected
  // The peer has another protocol version or belongs to another cluster; `text` says which.
  handshake,
  protocol_error,  // the peer sent invalid data
  forgotten,       // this side called forget() or is stopping
};

struct PeerAddress {
  NodeName name;
  std::string host;  // an IP address
  uint16_t port = 0;
  bool operator==(const PeerAddress&) const = default;
};

// The SHA-256 hash of a public key (its SubjectPublicKeyInfo), 32 raw bytes. It identifies a node
// permanently.
using KeyPin = std::string;

// The request of a new node to join the cluster. The receiver of on_join checks the token.
struct JoinHello {
  KeyPin pin;
  std::string address;  // the address of the connection
  Bytes token;          // at most join_token_max bytes
};
constexpr size_t join_token_max = 4096;
constexpr size_t join_answer_max = 256 * 1024;

struct LinkCallbacks {
  std::function<void(const NodeName&, Frame)> on_frame;
  std::function<void(const NodeName&, LinkClass)> on_up;
  // Called once for each lost connection. peer_refused may follow after closed.
  std::function<void(const NodeName&, LinkClass, LinkDown, std::string text)> on_down;
  // Called with `suspected` true when a control connection has been silent for longer than its
  // measured latency allows, and with false when the peer sends again.
  std::function<void(const NodeName&, bool suspected, Duration silence)> on_suspect;
  // Called when a part of a large frame has crossed the control connection to a distant peer, in
  // either direction. The frames behind it may have to wait for seconds. May be null.
  std::function<void(const NodeName&, bool incoming)> on_progress;
  // Returns a frame that is sent instead of a heartbeat on the control connection, or nothing. It
  // is called every beat_every while it returns frames, and less often otherwise. May be null.
  std::function<std::optional<Frame>(const NodeName&)> beat;
  // A frame from a program on this node, which has proved that it has the node's key. Answer with
  // respond(client, ...). If this is null, such connections are refused.
  std::function<void(const NodeName& client, Frame)> on_client;
  // Returns the name of the node with this key, or "" if there is none. Called while a connection
  // is established.
  std::function<NodeName(const KeyPin&)> is_pinned;
  // A new node asks to join. Call the function, from any thread, with the answer or an error.
  std::function<void(JoinHello, std::function<void(Result<Bytes>)>)> on_join;
};

constexpr Duration beat_every = std::chrono::milliseconds(50);

enum class Sent : uint8_t { queued, refused_full, refused_down, refused_size };

class Links {
 public:
  virtual ~Links() = default;
  // Keeps connections to this peer from now on. A new address applies to the next connection.
  virtual void remember(const PeerAddress& peer) = 0;
  // Adds an address at which this peer may listen. If the name is empty, any member may listen
  // there. While the peer is disconnected, this address is tried in addition to the known ones, so
  // that a node is found after it has moved.
  virtual void suggest(const PeerAddress& place) { (void)place; }
  virtual void forget(const NodeName& peer) = 0;
  virtual void beats_began() = 0;  // LinkCallbacks::beat has frames to send from now on
  virtual bool is_up(const NodeName& peer, LinkClass) const = 0;
  [[nodiscard]] virtual Sent send(const NodeName& peer, Frame frame, LinkClass) = 0;
  // Sends a request. Fails with `unavailable` as soon as the connection is lost, and with `timeout`
  // after `deadline`.
  virtual void request(const NodeName& peer, Frame frame, LinkClass, Duration deadline,
                       std::function<void(Result<Frame>)> done) = 0;
  // Answers a frame of kind `request`.
  virtual void respond(const NodeName& peer, const Frame& request, Result<Bytes> answer,
                       LinkClass) = 0;
  // Asks a member of a cluster to let this node join. `expected` is the key that the member must
  // have. If it is empty, any key is accepted, so `token` must not contain a secret.
  virtual void join(const PeerAddress& peer, const KeyPin& expected, Bytes token, Duration deadline,
                    std::function<void(Result<Bytes>)> done) = 0;
};

}  // namespace shoal
