#pragma once
// For tests of the API server's actors.

#include <memory>
#include <string>

#include "actors/net/http/exchange.hpp"

namespace shoal::api::testing {

// An exchange that stores the response or the stream.
class RecordingExchange final : public http::Exchange {
 public:
  int status = 0;  // 0: not answered yet
  std::string body;
  http::Headers headers;
  bool finished = false;
  size_t room = SIZE_MAX;  // a longer body accepts no further chunk
  bool left = false;       // the client has disconnected
  std::function<void()> tell_closed;
  std::function<void()> tell_drained;
  std::function<void()> on_response = [] {};

  void respond(http::Response response) override {
    status = response.status;
    headers = std::move(response.headers);
    body = response.whole_body().view();
    finished = true;
    on_response();
  }
  void start(int code, http::Headers head) override {
    status = code;
    headers = std::move(head);
  }
  bool write(Bytes chunk) override {
    if (body.size() > room) return false;
    body += chunk.view();
    return true;
  }
  void finish() override { finished = true; }
  void abort() override { finished = true; }
  size_t buffered() const override { return 0; }
  bool closed() const override { return left; }
  void on_close(std::function<void()> callback) override { tell_closed = std::move(callback); }
  void on_drained(std::function<void()> callback) override { tell_drained = std::move(callback); }
};

}  // namespace shoal::api::testing
