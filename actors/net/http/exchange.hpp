#pragma once
// Exchange is used to answer one request; Responder receives the requests of a server. These two
// interfaces connect the HTTP server with the API server. Tests can replace either side.

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "actors/net/http/message.hpp"
#include "schema/base/bytes.hpp"

namespace shoal::http {

// Answers one request in one of two ways: call respond() once; or call start() once, write() any
// number of times and finish(). Calls in a wrong order, and calls after the client has
// disconnected, do nothing. If all references are dropped without an answer, the client gets status
// 500, or its stream is reset if the response had started. Thread safe.
//
// start() with status 101 upgrades an HTTP/1.1 connection to another protocol. From then on,
// write() sends bytes without framing, and on_input() receives the bytes of the client.
class Exchange {
 public:
  virtual ~Exchange() = default;

  virtual void respond(Response response) = 0;

  // Call this before start() for a long body. If the client accepts gzip, write() then compresses
  // on the caller's thread, and may hold output back until finish(). One thread at a time may
  // write.
  virtual void compress() {}
  virtual void start(int status, Headers headers) = 0;
  // Returns false, and drops the chunk, if the client has left or the stream's buffer is full. An
  // empty chunk asks whether to produce more: it is also refused while the connection is full.
  virtual bool write(Bytes chunk) = 0;
  virtual void finish() = 0;
  // Ends the stream such that the client sees an error and not a complete body.
  virtual void abort() = 0;
  virtual size_t buffered() const = 0;  // bytes accepted but not yet passed to the kernel
  virtual bool closed() const = 0;
  // `callback` is called once, on the I/O thread, when the stream has ended for any reason,
  // including finish(). If the stream has already ended, it is called at once.
  virtual void on_close(std::function<void()> callback) = 0;
  // After a write was refused, `callback` is called on the I/O thread when the buffer falls below
  // half of its limit.
  virtual void on_drained(std::function<void()> callback) = 0;

  // Call this before an upgrade. Afterwards, `callback` gets the bytes of the client, in order and
  // one call at a time. It must not block. An exchange that cannot be upgraded has no input.
  virtual void on_input(std::function<void(std::string_view)> /*callback*/) {}
  // While input is held, nothing more is read from the client. Earlier input is still delivered.
  virtual void hold_input(bool /*held*/) {}
};

class Responder {
 public:
  virtual ~Responder() = default;
  // Called on an I/O thread and must not block. The answer can be given immediately, or later from
  // any thread.
  virtual void handle(Request&& request, std::shared_ptr<Exchange> exchange) = 0;
};

// IdentifyingResponder is a responder whose clients have credentials. The server asks it who uses a
// connection, so that neither anonymous clients nor one user can lock others out (see
// ServerLimits). The answer grants no permission: handle() must authenticate every request.
class IdentifyingResponder : public Responder {
 public:
  // Gets the name of the user, or an empty string if the request has no valid credentials.
  using Identified = std::function<void(std::string user)>;
  // Called on an I/O thread for each request of a connection, until one has valid credentials. The
  // request has no body yet, and the connection reads no more until `done` is called, on any
  // thread. Must not block.
  virtual void identify(const Request& head, Identified done) = 0;
};

}  // namespace shoal::http
