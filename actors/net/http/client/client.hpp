#pragma once
// Client sends HTTP/1.1 requests to one server, over TLS or plain TCP with keep-alive. Used by the
// command line, by probes, by tests, and to read pod logs from other nodes. Thread safe: any number
// of requests can run at the same time, each on its own connection. Idle connections are reused.
// Each client has one I/O thread, unless it is given a shared one.

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/net/http/message.hpp"
#include "actors/net/tls/certificate.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal {
struct ActorSpec;
class IoLoop;
}  // namespace shoal

namespace shoal::http {

constexpr size_t response_bytes_max = 64 * 1024 * 1024;
constexpr size_t idle_connections_max = 8;  // for each client

struct ClientOptions {
  std::string host = "127.0.0.1";  // the address to connect to; also verified in the certificate
  uint16_t port = 0;
  bool tls = true;
  std::string ca_pem;        // the CA to trust; if this and ca_pin are empty, the system's CAs
  std::string ca_pin;        // "sha256:…": a certificate of the chain must have this public key
  bool insecure = false;     // skips all verification (for HTTPS probes, as in Kubernetes)
  std::string server_name;   // SNI and the name to verify, if it is not `host`
  tls::KeyPair certificate;  // client certificate; may be empty
  std::string bearer_token;  // may be empty; never logged
  Duration connect_timeout = std::chrono::seconds(5);  // TCP and TLS together
  // The I/O thread, if several clients share one. It must run until all of them are destroyed.
  std::shared_ptr<IoLoop> loop;
};

struct ClientRequest {
  std::string method = "GET";
  std::string target = "/";  // path and query, encoded
  Headers headers;
  Bytes body;
  // From the call to the end of the response. Does not limit an upgraded connection.
  Duration timeout = std::chrono::seconds(30);
  size_t response_max = response_bytes_max;
  // Whether a POST may be sent again if the server closes an idle connection at the same moment.
  bool repeatable = false;
  // Called on the I/O thread before the first byte is sent. If a request fails without this call,
  // the server has not seen it.
  std::function<void()> before_sending = {};
};

// A request in flight. Destroying the object does not cancel the request.
class Call {
 public:
  virtual ~Call() = default;
  virtual void cancel() = 0;  // the completion gets Code::unavailable
  // While held, nothing more is read from the server; what was read already is still delivered.
  virtual void hold(bool held) = 0;
  // Sends bytes after the server has answered with status 101. To bound the memory that they use,
  // wait for StreamEvents::on_sent.
  virtual void write(std::string bytes) = 0;
  // Ends the call like cancel(), but first tries for some seconds to send what write() was given.
  virtual void finish() = 0;
};

// Callbacks for responses without an end, such as watches. They are called on the I/O thread, in
// order. on_end is called exactly once. After status 101, on_body gets all bytes of the connection.
struct StreamEvents {
  std::function<void(int status, const Headers&)> on_start;
  std::function<void(std::string_view)> on_body;
  std::function<void(Status)> on_end;
  std::function<void()> on_sent = {};  // everything that Call::write() was given has been sent
};

class Client {
 public:
  explicit Client(ClientOptions options);
  // Cancels requests in flight and waits for them. Must not be called from a callback, unless the
  // client shares its I/O thread.
  ~Client();

  // Blocks until the response is complete. Must not be called from a callback. Expected errors:
  // unavailable (connection refused or broken), timeout, too_large, unauthorized (the server's
  // certificate could not be verified).
  Result<Response> send(ClientRequest request);
  // Calls `done` exactly once, on the client's I/O thread.
  std::shared_ptr<Call> send(ClientRequest request, std::function<void(Result<Response>)> done);
  std::shared_ptr<Call> stream(ClientRequest request, StreamEvents events);

 private:
  class Impl;
  std::shared_ptr<Impl> impl_;
};

// Starts the thread of a loop that clients share, and returns the actor that supervises it. When
// the actor dies, all calls of these clients fail, and their connections are closed.
ActorSpec client_service(std::string id, std::shared_ptr<IoLoop> loop);

// Splits a byte stream into lines, for watches.
class LineSplitter {
 public:
  explicit LineSplitter(size_t line_bytes_max) : line_bytes_max_(line_bytes_max) {}
  // Returns false if a line was longer than the limit. Lines are passed without their newline.
  bool push(std::string_view bytes, const std::function<void(std::string_view)>& line);

 private:
  size_t line_bytes_max_;
  std::string rest_;
};

}  // namespace shoal::http
