#pragma once
// RealLinks implements Links with TLS 1.3 over TCP, on one I/O thread. Each side proves that it has
// its long-lived key, and the caller maps keys to node names. When two nodes have no connection,
// both try to connect, the one with the smaller name first (peer.hpp). When a control connection
// closes, both check at once whether the other's port still accepts connections.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/net/link/node_key.hpp"
#include "actors/net/link/peer_limits.hpp"
#include "actors/net/link/suspicion.hpp"
#include "schema/base/link.hpp"

namespace shoal::metrics {
class Registry;
}
namespace shoal {
struct ActorSpec;
}

namespace shoal::link {

class LinkFaults;

struct LinkOptions {
  NodeName name;
  std::string cluster;
  NodeKey key;
  std::string listen_host = "127.0.0.1";
  uint16_t listen_port = 0;  // 0: any free port, see RealLinks::port()

  SuspicionOptions suspicion;
  // Links for which `is_quiet` returns true send fewer heartbeats. A dead peer is still suspected
  // within a second.
  SuspicionOptions quiet_suspicion{.interval = 250ms, .floor = 700ms};
  std::function<bool(const NodeName& peer)> is_quiet = [](const NodeName&) { return false; };
  // Returns how much later a distant peer is suspected. Zero for a peer on the local network.
  std::function<Duration(const NodeName&)> allowance = [](const NodeName&) { return Duration(); };
  Duration silence_max = 3s;    // without a message for this long, the control connection is closed
  Duration handshake_max = 5s;  // for TLS and Hello together
  Duration reconnect_first = 2ms;      // first delay before a reconnect; it then doubles
  Duration reconnect_max = 1s;         // longest delay before a reconnect
  Duration second_waits = 500ms;       // extra delay of the node with the greater name
  Duration next_frame_wait_max = 3ms;  // see RealLinks::send_with_next()
  size_t frame_bytes_max = size_t{64} << 20;
  size_t control_queue_bytes_max = size_t{8} << 20;  // data waiting to be sent, for each peer
  size_t bulk_queue_bytes_max = size_t{32} << 20;
  size_t control_window_bytes = size_t{4} << 20;  // data sent but not handled by the peer yet
  size_t bulk_window_bytes = size_t{8} << 20;
  // The maximum number of connections that have not identified themselves yet
  // (handshake_slots.hpp). Connections from the addresses of members have a separate pool of this
  // size.
  size_t strangers_max = 64;
  size_t joins_per_second_max = 10;  // each member has a separate limit of this size
  size_t clients_max = 64;           // connections of programs on this node (client_link.hpp)
  // Set for the links of such a program. It uses the `name` and `key` of its node and does not
  // listen.
  bool client = false;
  std::function<void(const std::string&)> log = [](const std::string&) {};
  metrics::Registry* metrics = nullptr;      // may be null
  std::shared_ptr<link::LinkFaults> faults;  // may be null
  // Returns the limits for a peer, or nothing if the peer is trusted. May be null.
  std::function<std::optional<PeerLimits>(const NodeName& peer)> limits_of;
  // Links::join() connects from this address, if the machine has it.
  std::string join_source;
};

class RealLinks : public Links {
 public:
  virtual uint16_t port() const = 0;
  // Like send() on the control connection, but the frame waits for the next one, so that both share
  // a packet and a wake-up of the receiver. It waits for at most next_frame_wait_max.
  [[nodiscard]] virtual Sent send_with_next(const NodeName& peer, Frame frame) = 0;
  // Returns the actors that supervise the links, which also work without them. Call it once.
  //   peer-listener   owns the thread; its death closes all connections
  //   links/PEER      its death closes the connections to that peer
  // The port stays open, so that no peer considers this node dead, and all peers reconnect at once.
  virtual std::vector<ActorSpec> actors() = 0;
};

// Returns after the port was opened. The destructor closes all connections; no callbacks run after
// it.
Result<std::unique_ptr<RealLinks>> make_links(LinkOptions options, LinkCallbacks callbacks);

}  // namespace shoal::link
