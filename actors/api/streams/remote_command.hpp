#pragma once
// RemoteCommand translates a session of exec or attach. The client speaks v5.channel.k8s.io over
// WebSocket: the first byte of each message names a channel. The container runtime speaks
// v4.channel.k8s.io over SPDY, with one stream for each channel. Runtimes also accept WebSockets,
// but older ones only in versions that cannot close standard input. No I/O.

#include <array>

#include "actors/api/rest/connect.hpp"
#include "actors/api/streams/spdy.hpp"
#include "actors/net/http/websocket.hpp"

namespace shoal::streams {

class RemoteCommand final : public http::Subprotocol {
 public:
  explicit RemoteCommand(const api::PodSession& session)
      : open_{session.input, session.output, session.errors, true, session.terminal} {}

  void open(const http::Headers& headers, Output& out) override;
  void from_producer(std::string_view bytes, Output& out) override;
  void from_client(std::string_view message, Output& out) override;
  // Reports a failure if the runtime has sent no result. Clients take silence for exit code 0.
  void end(Output& out) override;

 private:
  std::array<bool, 5> open_;  // by channel
  SpdyDecoder decoder_;
  bool has_result_ = false;
};

}  // namespace shoal::streams
