#pragma once
// Connection owns one accepted socket with its TLS channel and its protocol. It belongs to its I/O
// thread; only the server creates it. It transfers bytes and closes the socket; the Protocol
// interprets them.

#include <functional>
#include <memory>

#include "actors/net/http/protocol.hpp"
#include "actors/net/http/tls_channel.hpp"

namespace shoal::http {

class Connection {
 public:
  virtual ~Connection() = default;
  virtual void start() = 0;
  virtual void tick(MonoTime now) = 0;
  // Says how much a client would lose if its connection were closed.
  enum class Activity : uint8_t {
    starting,  // it is anonymous, but has had no time to present credentials
    anonymous,
    idle,
    receiving,  // a part of a request has arrived
    answering
  };
  virtual Activity activity(MonoTime now) const = 0;
  virtual MonoTime last_output() const = 0;
  virtual const std::string& user() const = 0;  // empty: anonymous
  virtual void shut_down() = 0;                 // finishes open requests first
  virtual void close() = 0;                     // at once
};

// Takes ownership of `descriptor`, a connected TCP socket. Without `tls`, the connection is not
// encrypted. `on_closed` is called once, on the I/O thread.
std::shared_ptr<Connection> make_connection(int descriptor, bool ipv6,
                                            std::shared_ptr<ConnectionContext> context,
                                            std::shared_ptr<const TlsContext> tls,
                                            std::function<void(Connection*)> on_closed);

}  // namespace shoal::http
