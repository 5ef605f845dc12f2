#pragma once
// Runs the production code of connections on the calling thread, so that an input always has the
// same effect. Not thread safe.

#include <memory>
#include <string>

#include "actors/net/http/protocol.hpp"

namespace shoal::fuzz {

// A loop without a thread. Its handlers run only in run_ready_handlers().
const std::shared_ptr<IoLoop>& manual_loop();
void run_ready_handlers();

using Answering = std::function<void(http::Request&, std::shared_ptr<http::Exchange>)>;

// The server's side of a connection in memory. Its limits are low, so that short inputs reach them.
class ServedConnection {
 public:
  ServedConnection(decltype(http::make_h1_protocol)& make_protocol, Answering answer);
  ~ServedConnection();  // checks that the memory of all requests was released

  void receive(std::string_view bytes);
  void pass(Duration time);
  const std::string& output() const { return output_; }

 private:
  void drain();

  const std::shared_ptr<http::ConnectionContext> context_;
  std::unique_ptr<http::Protocol> protocol_;
  MonoTime now_{};
  std::string output_;
};

// A socket whose other end belongs to the production code.
class PeerSocket {
 public:
  static PeerSocket listen_on_loopback();
  static PeerSocket listen_at(const std::string& path);
  static PeerSocket connect_to(const std::string& path);
  PeerSocket(const PeerSocket&) = delete;
  ~PeerSocket();

  PeerSocket accept() const;
  uint16_t port() const;
  // Sends the bytes in pieces and runs the handlers. Returns what the other end has sent.
  std::string send(std::string_view bytes) const;
  void end_output() const;

 private:
  explicit PeerSocket(int fd);
  const int fd_;
};

// A path for one Unix socket at a time. The caller removes the socket.
std::string socket_path();

}  // namespace shoal::fuzz
