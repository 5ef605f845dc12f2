#include <gtest/gtest.h>
#include <netinet/in.h>
#include <unistd.h>

#include "node/agent/agent.hpp"

namespace shoal::agent {
namespace {

TEST(Prober, does_not_wait_for_a_running_probe_when_it_is_destroyed) {
  const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  sockaddr_in address{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK)}};
  socklen_t size = sizeof address;
  ASSERT_EQ(bind(listener, reinterpret_cast<sockaddr*>(&address), size), 0);
  ASSERT_EQ(getsockname(listener, reinterpret_cast<sockaddr*>(&address), &size), 0);
  ASSERT_EQ(listen(listener, 1), 0);
  auto prober = make_prober(1);
  prober({.protocol = NetworkProbe::Protocol::http,
          .host = "127.0.0.1",
          .port = ntohs(address.sin_port),
          .path = "/",
          .timeout = 30s},
         [](const Status& status) { ADD_FAILURE() << "answered: " << status.to_string(); });
  const int silent = accept(listener, nullptr, nullptr);
  prober = nullptr;
  close(silent);
  close(listener);
}

}  // namespace
}  // namespace shoal::agent
