#pragma once
// Forwarder is a TCP proxy in front of several servers. Each connection goes to the first backend
// that accepts it. A backend that refused a connection is tried last for some time. The data is
// passed on unchanged. Has one I/O loop, which it may share; thread safe.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::http {

struct Backend {
  std::string address;  // IPv4 or IPv6 text
  uint16_t port = 0;
  bool operator==(const Backend&) const = default;
};

struct ForwarderOptions {
  std::string address = "127.0.0.1";
  uint16_t port = 0;  // 0: any free port
  std::vector<Backend> backends;
  Duration connect_timeout = std::chrono::milliseconds(500);
  Duration dead_for = std::chrono::seconds(2);  // how long a backend that refused is tried last
  // At this limit, new connections wait. To make room, the forwarder closes connections whose
  // client has not read for a second, or whose backend ended its output over a second ago.
  size_t connections_max = 1024;
  size_t buffer_bytes = 64 * 1024;  // for each direction of a connection
  std::shared_ptr<IoLoop> loop;     // null: the forwarder starts its own
  // How long a client may go on sending after its backend has ended its output; not set: no limit.
  std::optional<Duration> linger_max = {};
};

class Forwarder {
 public:
  static Result<std::unique_ptr<Forwarder>> start(ForwarderOptions options);
  ~Forwarder();
  uint16_t port() const;
  // Closes the connections to backends that are no longer in the list.
  void set_backends(std::vector<Backend> backends);
  size_t connections() const;
  void close_connections();  // it keeps accepting new ones
  // Closes the port and all connections. The first call needs a shared loop to be still running.
  void stop();

 private:
  class Impl;
  explicit Forwarder(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace shoal::http
