#pragma once
// For tests of the API server's actors.

#include <memory>
#include <string>

#include "actors/net/http/exchange.hpp"

namespace shoal::api::testing {

// An exchange that stores the response or the stream.
class Answered final : public http::Exchange {
 public:
  int status = 0;  // 0: not answered yet
  std::string body;
  http::Headers headers;
  bool finished = false;

  void respond(http::Response response) override {
    status = response.status;
    headers = std::move(response.headers);
    body = response.whole_body().view();
    finished = true;
  }
  void start(int code, http::Headers head) override {
    status = code;
    headers = std::move(head);
  }
  bool write(Bytes chunk) override { return body += chunk.view(), true; }
  void finish() override { finished = true; }
  void abort() override { finished = true; }
  size_t buffered() const override { return 0; }
  bool closed() const override { return false; }
  void on_close(std::function<void()>) override {}
  void on_drained(std::function<void()>) override {}
};

}  // namespace shoal::api::testing
