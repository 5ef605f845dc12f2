#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include <future>

#include "actors/net/http/client/client.hpp"

namespace shoal::http {
namespace {

// The server has accepted one request, and has not answered it yet.
class ResponseLines : public testing::Test {
 protected:
  void SetUp() override {
    socklen_t size = sizeof address_;
    ASSERT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address_), size), 0);
    ASSERT_EQ(listen(listener_, 0), 0);
    getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size);
    client_.emplace(ClientOptions{.port = ntohs(address_.sin_port), .tls = false});
    call_ =
        client_->stream({}, {.on_end = [this](const Status& status) { ended_.set_value(status); }});
    accepted_ = accept4(listener_, nullptr, nullptr, SOCK_CLOEXEC);
    char request[1000];
    ASSERT_GT(recv(accepted_, request, sizeof request, 0), 0);
  }
  void TearDown() override {
    close(accepted_);
    close(listener_);
  }

  const int listener_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  int accepted_ = -1;
  sockaddr_in address_{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  std::promise<Status> ended_;
  std::future<Status> result_ = ended_.get_future();
  std::optional<Client> client_;
  std::shared_ptr<Call> call_;
};

TEST_F(ResponseLines, may_end_with_a_bare_line_feed) {
  const std::string response = "HTTP/1.1 200 OK\na: b\r\ncontent-length: 2\n\n\n\n";
  for (const char c : response) send(accepted_, &c, 1, MSG_NOSIGNAL);
  shutdown(accepted_, SHUT_WR);
  EXPECT_EQ(result_.get().message(), "");
}

TEST_F(ResponseLines, must_not_have_a_line_feed_in_a_value) {
  const std::string response = "HTTP/1.1 200 OK\r\na: b\nc: d\r\ncontent-length: 0\r\n\r\n";
  send(accepted_, response.data(), response.size(), MSG_NOSIGNAL);
  EXPECT_TRUE(result_.get().message().starts_with("malformed HTTP"));
}

}  // namespace
}  // namespace shoal::http
