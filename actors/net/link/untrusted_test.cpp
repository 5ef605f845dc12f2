// Tests what a peer that is not trusted, such as a worker, can do to the links of a node.

#include <arpa/inet.h>
#include <poll.h>

#include "actors/net/link/handshake_slots.hpp"
#include "actors/net/link/test_links.hpp"

namespace shoal::link::testing {
namespace {

void distrust(Node& node, const NodeName& untrusted) {
  node.options.limits_of = [untrusted](const NodeName& peer) {
    return peer == untrusted ? std::optional(PeerLimits{1 << 20, 4 << 20, 1000}) : std::nullopt;
  };
}

// Only one side knows an address, so each direction is limited by itself.
TEST(Untrusted, a_peer_that_closes_its_connections_gets_one_in_a_second) {
  for (const bool peer_connects : {false, true}) {
    Pair p;
    distrust(p.a, "b");
    p.b.options.second_waits = 0s;
    p.a.open(p.pins);
    p.b.open(p.pins);
    const auto began = Steady::now();
    if (!peer_connects) p.a.links->remember(p.b.address());
    for (int i = 0; i < 13; ++i) {
      if (peer_connects) p.b.links->remember(p.a.address());
      p.b.await("up a control");
      p.b.links->forget("a");
      p.b.await("down a control");
    }
    EXPECT_GE(Steady::now() - began, 1s) << peer_connects;
  }
}

TEST(Untrusted, connections_beyond_the_rate_of_their_address_get_no_handshake) {
  Pair p;
  p.a.options.handshake_max = 1h;
  p.a.options.strangers_max = 1000;
  p.a.open(p.pins);
  const sockaddr_in from{AF_INET, 0, {htonl(INADDR_LOOPBACK + 1)}};
  const sockaddr_in to{AF_INET, htons(p.a.links->port()), {htonl(INADDR_LOOPBACK)}};
  std::vector<pollfd> all;
  for (size_t i = 0; i < 10 * handshakes_of_source_max; ++i) {
    all.push_back({::socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0});
    ASSERT_EQ(::bind(all[i].fd, reinterpret_cast<const sockaddr*>(&from), sizeof from), 0);
    ASSERT_EQ(::connect(all[i].fd, reinterpret_cast<const sockaddr*>(&to), sizeof to), 0);
  }
  EXPECT_GT(::poll(all.data(), all.size(), timeout / 1ms), 0) << "none was closed";
  EXPECT_EQ(all.front().revents, 0);
  for (const pollfd& each : all) ::close(each.fd);
}

// For a, it looks the same if w passes its connections on to b.
TEST(Untrusted, a_member_is_not_expected_at_the_address_of_such_a_peer) {
  for (const bool is_trusted : {true, false}) {
    Pair p;
    if (!is_trusted) distrust(p.a, "w");
    p.a.open(p.pins);
    p.b.open(p.pins);
    p.a.links->remember({"w", "127.0.0.1", p.b.links->port()});
    p.a.await(is_trusted ? "log link: b listens at" : "down w control wrong_peer");
    if (is_trusted) continue;
    const Lock lock(p.a.mutex);
    EXPECT_EQ(p.a.all_notes.find("b listens at"), std::string::npos);
  }
}

}  // namespace
}  // namespace shoal::link::testing
