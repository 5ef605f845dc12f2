#pragma once
// The loopback forwarder of a local cluster. It listens on 127.0.0.1 of the host, which has no
// route to the nodes, and connects to them from the cluster's switch namespace. The listening
// sockets are created before the process moves into that namespace; they remain on the host. The
// data is passed on unchanged. One thread with epoll.

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "schema/base/status.hpp"

namespace shoal::local {

struct ForwardTarget {
  std::string address;
  uint16_t port = 0;
};

// Each connection goes to the first target that accepts it. A target that refused is tried last
// next time.
struct ForwardListener {
  uint16_t port = 0;  // on 127.0.0.1
  std::vector<ForwardTarget> targets;
};

// For all listeners together; further connections are closed at once.
constexpr int forward_connections_max = 1024;
constexpr int forward_buffer_bytes = 64 * 1024;  // for each direction of a connection
constexpr int forward_connect_timeout_ms = 500;

// Returns only if there is an error. With an empty `network_namespace`, connects from the current
// one. `on_ready` is called when all listeners are bound.
Status forward(const std::vector<ForwardListener>& listeners, const std::string& network_namespace,
               const std::function<void()>& on_ready);

}  // namespace shoal::local
