#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include "node/agent/agent.hpp"
#include "node/runtime/host/files.hpp"

namespace shoal::agent {
namespace {

// A server that accepts connections and never answers.
class Probing : public testing::Test {
 protected:
  void SetUp() override {
    sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof address;
    ASSERT_EQ(bind(listener_.get(), reinterpret_cast<sockaddr*>(&address), size), 0);
    ASSERT_EQ(getsockname(listener_.get(), reinterpret_cast<sockaddr*>(&address), &size), 0);
    ASSERT_EQ(listen(listener_.get(), 64), 0);
    probe_.port = ntohs(address.sin_port);
  }
  void TearDown() override { prober_ = nullptr; }
  // Starts a probe, and returns the head of its request.
  std::string hang() {
    prober_(probe_,
            [](const Status& status) { ADD_FAILURE() << "answered: " << status.to_string(); });
    const int fd = connections_.emplace_back(accept(listener_.get(), nullptr, nullptr)).get();
    std::string head;
    for (char c; !head.ends_with("\r\n\r\n") && read(fd, &c, 1) == 1;) head += c;
    return head;
  }

  shim::Fd listener_{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::vector<shim::Fd> connections_;
  NetworkProbe probe_{
      .protocol = NetworkProbe::Protocol::http, .host = "127.0.0.1", .path = "/", .timeout = 60s};
  Prober prober_ = make_prober();
};

TEST_F(Probing, probes_that_hang_delay_neither_others_nor_the_end_of_the_prober) {
  for (int i = 0; i < 20; ++i) hang();
}

TEST_F(Probing, sends_the_headers_of_the_kubelet_unless_the_pod_replaces_them) {
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "\nuser-agent: kube-probe/1.37\r\naccept: */*\r",
                      hang());
  probe_.headers = {{"User-Agent", "own"}, {"Accept", ""}};
  EXPECT_PRED_FORMAT2(testing::IsSubstring, "\nuser-agent: own\r\nconnection: close\r\n\r", hang());
}

}  // namespace
}  // namespace shoal::agent
