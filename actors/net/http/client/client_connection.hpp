#pragma once
// ClientConnection is one TCP connection of a client, optionally with TLS. It belongs to the
// client's I/O thread and knows nothing about HTTP.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/net/http/tls_channel.hpp"
#include "actors/runtime/services/io_loop.hpp"
#include "schema/base/status.hpp"

namespace shoal::http {

struct ConnectionEvents {
  std::function<void()> on_open;
  std::function<void(std::string_view)> on_bytes;
  std::function<void(Status)> on_end;  // called once, unless close() ended the connection
  std::function<void()> on_sent = {};  // the kernel has taken everything that send() was given
};

class ClientConnection {
 public:
  virtual ~ClientConnection() = default;
  // Sets the callbacks of the current user of the connection. Call this before open(), and again
  // for each later user.
  virtual void set_events(ConnectionEvents events) = 0;
  virtual void open(const std::string& host, uint16_t port) = 0;
  virtual void send(std::string_view bytes) = 0;
  virtual void hold(bool held) = 0;  // while held, the socket is not read
  virtual void close() = 0;
  virtual bool is_open() const = 0;
};

// Without `tls`, the connection is not encrypted.
std::shared_ptr<ClientConnection> make_client_connection(std::shared_ptr<IoLoop> loop,
                                                         std::shared_ptr<const TlsContext> tls);

}  // namespace shoal::http
