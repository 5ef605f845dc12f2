#include "node/network/rules/tunnel_peers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "node/network/rules/tunnel_rules.hpp"
#include "schema/base/base64.hpp"

namespace shoal::network {
namespace {

// The key of a member is its name, and its pods have the range 10.244.NUMBER.0/24.
cluster::Member& add_site(cluster::Members& members, const std::string& name,
                          const std::string& host) {
  const std::string pods = fmt::format("10.244.{}.0", members.size());
  cluster::Member& member = members[name];
  member = {.name = name, .host = host.empty() ? pods : host, .pod_cidr = pods + "/24"};
  member.tunnel_key = name;
  member.worker = member.behind_nat = host.empty();
  return member;
}

// A replica at a public address, one in a cloud, and two workers at home.
cluster::Members four_sites() {
  cluster::Members members;
  add_site(members, "a", "198.51.100.2");
  add_site(members, "b", "10.0.0.5").nat_address = "192.0.2.2";
  add_site(members, "v", "");
  add_site(members, "w", "");
  return members;
}

std::string peers_of(const cluster::Members& members, const NodeName& self) {
  std::string text;
  for (const auto& [key, peer] : wanted_peers(members, self))
    text += fmt::format("{} at {}: {}\n", *decode_base64(key), print_ipv4(peer.endpoint.ip),
                        fmt::join(peer.allowed, " "));
  return text;
}

std::string changes_of(const TunnelPeers& present, const TunnelPeers& wanted,
                       const KnownEndpoints& known = {}) {
  return fmt::to_string(fmt::join(peer_changes(present, wanted, known, 1000), " "));
}

TEST(TunnelPeers, EachPeerMaySendOnlyFromItsOwnAddresses) {
  EXPECT_EQ(peers_of(four_sites(), "a"),
            "b at 192.0.2.2: 10.0.0.5/32 10.244.1.0/24\n"
            "v at 0.0.0.0: 10.244.2.0/24\n"
            "w at 0.0.0.0: 10.244.3.0/24\n");
}

TEST(TunnelPeers, WorkersBehindNatUseOneLiveReplica) {
  for (const std::string dead : {"a", "b"}) {
    auto members = four_sites();
    members[dead].dead = true;
    const std::string relay = encode_base64(dead == "a" ? "b" : "a");
    EXPECT_TRUE(wanted_peers(members, "v").at(relay).allowed.contains("10.244.3.0/24"));
    EXPECT_TRUE(wanted_peers(members, "w").at(relay).allowed.contains("10.244.2.0/24"));
  }
  for (const auto& [key, peer] : wanted_peers(four_sites(), "v"))
    EXPECT_EQ(peer.allowed.contains("10.244.3.0/24"),
              wanted_peers(four_sites(), "w").at(key).allowed.contains("10.244.2.0/24"));
}

TEST(TunnelPeers, AWorkerGetsNeitherTheKeyNorTheAddressOfAReplica) {
  cluster::Members members;
  add_site(members, "self", "198.51.100.2");
  add_site(members, "z", "203.0.113.2");
  add_site(members, "same-host", "203.0.113.2").worker = true;
  add_site(members, "same-key", "").tunnel_key = "z";
  add_site(members, "without-key", "192.0.2.9").tunnel_key = "";
  EXPECT_EQ(peers_of(members, "self"),
            "same-host at 203.0.113.2: 10.244.2.0/24\n"
            "z at 203.0.113.2: 10.244.1.0/24 203.0.113.2/32\n");
}

TEST(TunnelPeers, AnEndpointStaysWhileItWorks) {
  const TunnelPeers wanted{{"K", {{1, 51820}, {"10.244.1.0/24"}}}};
  TunnelPeers present{{"K", {{2, 40000}, {"10.244.1.0/24"}, 900}}};
  EXPECT_EQ(changes_of(present, wanted), "");
  present["K"].handshake_s = 800;
  EXPECT_EQ(changes_of(present, wanted), "peer K endpoint 0.0.0.1:51820");
  EXPECT_EQ(changes_of(present, {}), "peer K remove");
}

TEST(TunnelPeers, ANewDeviceGetsTheEndpointsOfTheOldOne) {
  const TunnelDevice old = parse_wg_dump(
      "SECRET\tOWN\t51820\toff\n"
      "K\t(none)\t198.18.1.2:40000\t10.244.1.0/24,10.0.0.5/32\t900\t1\t2\t25\n"
      "L\t(none)\t(none)\t(none)\t0\t0\t0\t25\n");
  EXPECT_EQ(old.key, "OWN");
  EXPECT_EQ(old.peers.at("K").allowed.size(), 2u);
  EXPECT_EQ(
      changes_of({}, {{"K", {{}, {"10.244.1.0/24"}}}}, parse_endpoints(print_endpoints(old.peers))),
      "peer K endpoint 198.18.1.2:40000 allowed-ips 10.244.1.0/24 persistent-keepalive 25");
}

TEST(TunnelRules, ThePortOfAWorkerTakesNothingOutOfTheTunnel) {
  const ClusterRanges ranges{{{1, parse_ipv4_range("10.244.1.0/24"), 7444},
                              {2, parse_ipv4_range("10.244.2.0/24"), 5432, true},
                              {3, std::nullopt, 6443}}};
  EXPECT_EQ(bypass_ports({.peer_port = 7443}, ranges).remote, (std::set<uint16_t>{22, 7443, 7444}));
}

}  // namespace
}  // namespace shoal::network
