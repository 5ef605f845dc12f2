#include "node/network/probe/probe.hpp"

#include <gtest/gtest.h>
#include <netinet/in.h>

#include <thread>

#include "schema/base/fd.hpp"

namespace shoal::network {
namespace {

struct TriedServer : testing::Test {
  void SetUp() override {
    sockaddr_in own{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
    socklen_t size = sizeof own;
    ASSERT_EQ(bind(listener.get(), reinterpret_cast<sockaddr*>(&own), size), 0);
    ASSERT_EQ(listen(listener.get(), 4), 0);
    getsockname(listener.get(), reinterpret_cast<sockaddr*>(&own), &size);
    targets = {{INADDR_LOOPBACK, ntohs(own.sin_port)}};
  }

  // The server waits for the end of the client's data, and then closes the connection.
  int error_if_server_closes(bool with_reset) {
    const std::jthread server([&] {
      const Fd client(accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
      char byte = 0;
      EXPECT_EQ(recv(client.get(), &byte, 1, 0), 0);
      const linger reset{with_reset, 0};
      setsockopt(client.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    });
    return try_servers(targets, 60s).at(0);
  }

  const Fd listener{socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
  std::vector<Address> targets;
};

TEST_F(TriedServer, answers_by_closing_but_not_by_a_reset) {
  EXPECT_EQ(error_if_server_closes(false), 0);
  EXPECT_EQ(error_if_server_closes(true), ECONNRESET);
}

TEST_F(TriedServer, does_not_answer_while_it_hangs) {
  EXPECT_EQ(try_connections(targets, 60s).at(0), 0);
  EXPECT_EQ(try_servers(targets, 10ms).at(0), ETIMEDOUT);
}

}  // namespace
}  // namespace shoal::network
