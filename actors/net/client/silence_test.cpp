#include <gtest/gtest.h>
#include <linux/filter.h>
#include <netinet/in.h>
#include <unistd.h>

#include <future>

#include "actors/net/client/client.hpp"

namespace shoal::http {
namespace {

// The server has accepted and acknowledged one request, and has not answered it yet.
class Silence : public testing::Test {
 protected:
  void SetUp() override {
    socklen_t size = sizeof address_;
    ASSERT_EQ(bind(listener_, reinterpret_cast<sockaddr*>(&address_), size), 0);
    ASSERT_EQ(listen(listener_, 0), 0);
    getsockname(listener_, reinterpret_cast<sockaddr*>(&address_), &size);
    client_.emplace(ClientOptions{.port = ntohs(address_.sin_port), .tls = false});
    call_ = client_->stream({.silence_max = 200ms},
                            {.on_start = [this](int, const Headers&) { started_.set_value(); },
                             .on_end = [this](const Status& status) { ended_.set_value(status); }});
    accepted_ = accept(listener_, nullptr, nullptr);
    char request[1000];
    ASSERT_GT(recv(accepted_, request, sizeof request, 0), 0);
  }
  void TearDown() override {
    close(accepted_);
    close(listener_);
  }
  void drop_all_packets() {
    sock_filter drop_all = BPF_STMT(BPF_RET | BPF_K, 0);
    const sock_fprog filter{1, &drop_all};
    ASSERT_EQ(setsockopt(accepted_, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof filter), 0);
  }
  void begin_response() {
    const std::string head = "HTTP/1.1 200 OK\r\ncontent-length: 1\r\n\r\n";
    send(accepted_, head.data(), head.size(), MSG_NOSIGNAL);
    started_.get_future().wait();
  }

  const int listener_ = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  int accepted_ = -1;
  sockaddr_in address_{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  std::promise<void> started_;
  std::promise<Status> ended_;
  std::future<Status> result_ = ended_.get_future();
  std::optional<Client> client_;
  std::shared_ptr<Call> call_;
};

TEST_F(Silence, of_a_server_with_a_full_accept_queue_does_not_end_a_request) {
  const int queued = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  ASSERT_EQ(connect(queued, reinterpret_cast<sockaddr*>(&address_), sizeof address_), 0);
  close(queued);
  ASSERT_EQ(result_.wait_for(1500ms), std::future_status::timeout);
  const std::string response = "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n";
  send(accepted_, response.data(), response.size(), MSG_NOSIGNAL);
  EXPECT_TRUE(result_.get().ok());
}

TEST_F(Silence, of_a_machine_ends_a_request_that_it_has_acknowledged) {
  drop_all_packets();
  EXPECT_EQ(result_.get().message(), "the machine of the server does not respond");
}

TEST_F(Silence, of_a_suspected_machine_ends_a_response_that_has_begun) {
  begin_response();
  drop_all_packets();
  call_->suspect_machine();
  EXPECT_EQ(result_.get().message(), "the machine of the server does not respond");
}

TEST_F(Silence, of_a_server_on_a_suspected_machine_that_answers_probes_ends_nothing) {
  begin_response();
  call_->suspect_machine();
  ASSERT_EQ(result_.wait_for(2s), std::future_status::timeout);
  send(accepted_, "x", 1, MSG_NOSIGNAL);
  EXPECT_TRUE(result_.get().ok());
}

TEST_F(Silence, ends_with_a_response_whose_lines_end_with_a_bare_line_feed) {
  const std::string response = "HTTP/1.1 200 OK\na: b\r\ncontent-length: 2\n\n\n\n";
  for (const char c : response) send(accepted_, &c, 1, MSG_NOSIGNAL);
  shutdown(accepted_, SHUT_WR);
  EXPECT_EQ(result_.get().message(), "");
}

TEST_F(Silence, ends_with_an_error_if_a_value_contains_a_line_feed) {
  const std::string response = "HTTP/1.1 200 OK\r\na: b\nc: d\r\ncontent-length: 0\r\n\r\n";
  send(accepted_, response.data(), response.size(), MSG_NOSIGNAL);
  EXPECT_TRUE(result_.get().message().starts_with("malformed HTTP"));
}

}  // namespace
}  // namespace shoal::http
