#pragma once
// Server listens on one port for HTTP/2, HTTP/1.1 and WebSocket, with TLS by default. It owns its
// I/O threads and connections. All functions are thread safe. stop() and the destructor wait for
// the I/O threads, so they must not be called from one.
//
// An exception in the responder fails only that request, and an exception in a connection's handler
// closes only that connection. Any other exception ends the actor that has started the server; see
// also Listener.

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/net/http/exchange.hpp"
#include "actors/net/tls/certificate.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::http {

class TlsContext;

// A connection is anonymous until one of its requests has had valid credentials. Only an
// IdentifyingResponder knows credentials; with others, the limits for the requests of anonymous
// connections do not apply.
struct ServerLimits {
  size_t header_bytes_max = 64 * 1024;  // names and values of one request
  // The size limit for the body of a request; larger bodies get status 413.
  size_t body_bytes_max = 3 * 1024 * 1024;
  // At either limit, further connections wait in the kernel's queue until the server has made room.
  size_t connections_max = 4096;
  size_t anonymous_connections_max = 1024;
  uint32_t streams_max = 250;           // concurrent streams of one HTTP/2 connection
  uint32_t anonymous_streams_max = 32;  // at this number, the server sends GOAWAY
  // Output buffered for one stream before write() refuses more.
  size_t stream_buffer_bytes = 1024 * 1024;
  // Output buffered for all streams of an HTTP/2 connection; see Stream for what happens beyond it.
  size_t connection_buffer_bytes = 32 * 1024 * 1024;
  // Total size of the incomplete requests that one connection may have in memory.
  size_t connection_body_bytes_max = 16 * 1024 * 1024;
  // The same for all connections together, as a SharedLimit; further requests get status 429.
  size_t server_body_bytes_max = 256 * 1024 * 1024;
  // The memory that a connection can always use for incomplete requests. For an anonymous
  // connection, this is also the limit for incomplete requests and for output.
  size_t connection_bytes_min = 128 * 1024;
  Duration handshake_timeout = std::chrono::seconds(10);
  Duration header_timeout = std::chrono::seconds(10);  // from the first byte to the complete header
  // From the complete header to the complete body.
  Duration body_timeout = std::chrono::seconds(60);
  Duration idle_timeout = std::chrono::seconds(180);  // time without a request
  Duration write_timeout = std::chrono::seconds(60);  // time in which the client accepts no output
  // Time in which an upgraded connection transfers nothing. It replaces write_timeout, because a
  // user may pause the output of a command.
  Duration upgraded_idle_timeout = std::chrono::hours(4);
  // Limits for HTTP/2 control frames (PING, SETTINGS, PRIORITY, resets) from one client per second.
  uint32_t control_frames_per_second = 1000;
  uint32_t resets_per_second = 200;
};

struct ServerOptions {
  std::string address = "127.0.0.1";
  uint16_t port = 0;  // 0: any free port; see Server::port
  size_t io_threads = 1;
  bool plain = false;         // no TLS: for tests and for metrics on loopback
  tls::KeyPair certificate;   // the server's certificate; not needed if `plain`
  std::string client_ca_pem;  // if set, clients may use a certificate of this CA
  ServerLimits limits;
  std::shared_ptr<const TlsContext> tls;  // if set, replaces `certificate` and `client_ca_pem`
  // A listening socket, which replaces `address` and `port`. The server closes it.
  int listener = -1;
  const Clock* clock = nullptr;  // for client certificates, see TlsContext::server()
};

// Sets `listener` to a new socket for `address` and `port`, unless it is set, and `port` to its
// port. The address "::" accepts IPv4, and also IPv6 if the kernel has it.
Status open_port(ServerOptions& options);

class Server {
 public:
  static Result<std::unique_ptr<Server>> start(ServerOptions options,
                                               std::shared_ptr<Responder> responder);
  ~Server();  // like stop() without waiting for requests

  uint16_t port() const;
  // New connections use the new certificate and client CA. Open connections keep the old ones.
  Status set_certificate(const tls::KeyPair& certificate, const std::string& client_ca_pem);
  // Sends GOAWAY on the connections that are open now, and closes them after `drain` at the latest.
  // Does not wait. New connections are not affected.
  void disconnect_clients(Duration drain);
  std::vector<std::shared_ptr<IoLoop>> loops() const;  // none after stop()
  // Accepts no new connections, sends GOAWAY, waits up to `drain` for open requests, then closes
  // all connections.
  void stop(Duration drain);

 private:
  class Impl;
  explicit Server(std::shared_ptr<Impl> impl);
  std::shared_ptr<Impl> impl_;
};

}  // namespace shoal::http
