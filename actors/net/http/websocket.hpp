#pragma once
// Serves a stream of bytes over a WebSocket (RFC 6455). The producer of the stream uses an ordinary
// Exchange; a Subprotocol translates between its bytes and the messages of the client.

#include <memory>
#include <string>
#include <vector>

#include "actors/net/http/exchange.hpp"
#include "actors/net/http/websocket_codec.hpp"

namespace shoal::http {

bool wants_websocket(const Request& request);
// The subprotocols that the client offers, in its order.
std::vector<std::string> offered_subprotocols(const Request& request);

// A state machine without I/O, used by one thread at a time. This base class is a tunnel: it passes
// bytes unchanged, in binary messages.
class Subprotocol {
 public:
  struct Output {
    std::vector<WebSocketMessage> to_client;
    std::string to_producer;
    bool close = false;  // closes the WebSocket after the messages
  };
  virtual ~Subprotocol() = default;
  // The producer has started its response with these headers.
  virtual void open(const Headers&, Output&) {}
  virtual void from_producer(std::string_view bytes, Output& out) {
    out.to_client.push_back({Opcode::binary, std::string(bytes)});
  }
  virtual void from_client(std::string_view message, Output& out) { out.to_producer += message; }
  // The producer has finished.
  virtual void end(Output&) {}
};

// Returns the exchange for the producer. start() with status 101 or 200 accepts the WebSocket with
// the subprotocol `name`, which may be empty. All other answers are sent as plain HTTP. The request
// must be one for a WebSocket. Buffers at most the translation of one chunk.
std::shared_ptr<Exchange> over_websocket(const Request& request, const std::string& name,
                                         std::unique_ptr<Subprotocol> subprotocol,
                                         std::shared_ptr<Exchange> client);

}  // namespace shoal::http
