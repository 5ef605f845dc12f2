#pragma once
// Protocol handles the HTTP messages of one connection. It has no socket: input and the time are
// passed in, output is pulled. Implemented for HTTP/1.1 and HTTP/2 and tested without a network.
// Used only on one I/O thread.

#include <atomic>
#include <memory>
#include <string>
#include <string_view>

#include "actors/net/http/exchange.hpp"
#include "actors/net/http/server.hpp"
#include "actors/net/http/shared_limit.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "schema/base/time.hpp"

namespace shoal::http {

// The unread output of the streams of one connection, or of one user. See Stream.
struct SharedBuffer {
  std::atomic<size_t> bytes = 0;
  std::atomic<size_t> bytes_max = SIZE_MAX;
  std::atomic<bool> awaited = false;  // a stream has paused because it is full
  bool full() const { return bytes >= bytes_max; }
};

// The state that all requests of a connection share.
struct ConnectionContext : std::enable_shared_from_this<ConnectionContext> {
  std::shared_ptr<IoLoop> loop;
  std::shared_ptr<Responder> responder;
  std::shared_ptr<IdentifyingResponder> identifier;  // null if the responder knows no users
  ServerLimits limits;
  std::optional<tls::Identity> peer;
  std::string peer_error;
  std::string remote_address;
  uint16_t remote_port = 0;
  bool tls = false;
  std::string user;           // of the first request with valid credentials; it never changes
  bool identifying = false;   // requests and input wait for the identifier; wake() follows
  size_t incoming_bytes = 0;  // the memory of incomplete requests
  // Counts the part of incoming_bytes that exceeds the minimum, for all connections.
  std::shared_ptr<SharedLimit> server_incoming_bytes;
  const std::shared_ptr<SharedBuffer> buffer = std::make_shared<SharedBuffer>();
  std::shared_ptr<SharedBuffer> user_buffer = std::make_shared<SharedBuffer>();
  std::function<void()> wake;           // there is output; call pull() soon
  std::function<void()> on_identified;  // `user` was set; may replace `user_buffer`

  // Call this when the header of a request is complete. Adds what the connection knows about the
  // client to the request, and asks for its user if the connection is anonymous.
  void identify(Request& head);
  bool lacks_credentials() const { return identifier && user.empty(); }
  // Only the handshake checks the client's certificate, and the server may trust its authority a
  // moment later. A client whose certificate has caused a 401 must therefore connect again.
  bool closes_after(int status) const { return status == 401 && !peer_error.empty(); }
};

class Protocol {
 public:
  virtual ~Protocol() = default;
  virtual void receive(std::string_view bytes, MonoTime now) = 0;
  // Appends output until `out` contains `bytes_max` bytes or nothing is left.
  virtual void pull(std::string& out, size_t bytes_max, MonoTime now) = 0;
  // Checks the timeouts.
  virtual void tick(MonoTime now) = 0;
  // Accepts no new requests; the connection ends when the open ones have finished.
  virtual void shut_down() = 0;
  // False while input that the client sent ahead fills its buffer, or while input must wait.
  virtual bool wants_input() const = 0;
  // Whether the connection has switched to another protocol (status 101).
  virtual bool upgraded() const { return false; }
  // Whether a request is being answered. An incomplete request does not count.
  virtual bool answering() const = 0;
  // Whether a part of a request has arrived. Meaningful only while none is being answered.
  virtual bool receiving() const = 0;
  // The connection should be closed after the output has been sent.
  virtual bool done() const = 0;
  // Call this when the socket is closed. Ends all streams.
  virtual void disconnected() = 0;
};

std::unique_ptr<Protocol> make_h1_protocol(std::shared_ptr<ConnectionContext> context,
                                           MonoTime now);
std::unique_ptr<Protocol> make_h2_protocol(std::shared_ptr<ConnectionContext> context,
                                           MonoTime now);

}  // namespace shoal::http
