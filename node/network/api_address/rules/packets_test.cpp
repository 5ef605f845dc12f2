#include "node/network/api_address/rules/packets.hpp"

#include <gtest/gtest.h>

#include "schema/base/text.hpp"

namespace shoal::network {
namespace {

constexpr Mac some_mac{2, 0, 0, 0, 0, 7};
constexpr Address some_server{0x0a000064, 6443}, some_client{0x0a000001, 40000};

TEST(Packets, a_stray_ack_has_correct_checksums) {
  EXPECT_EQ(to_hex(encode_stray_ack(some_server, some_client)),
            "45000028000040004006266c0a0000640a000001"
            "192b9c40000000000000000050100400e2040000");
}

TEST(Packets, a_checksum_needs_the_whole_segment_and_ignores_padding) {
  const std::string packet = encode_stray_ack(some_server, some_client);
  std::string offloaded = packet + "padding";
  offloaded[36] ^= 0x55;
  EXPECT_EQ(with_tcp_checksum(offloaded), packet);
  offloaded[3] = 60;  // the total length
  EXPECT_FALSE(with_tcp_checksum(offloaded));
}

TEST(Packets, truncated_packets_are_refused) {
  const auto segment = encode_stray_ack(some_server, some_client);
  const auto arp = encode_arp({.from_node = false});
  const auto notice = encode_notice({1, true, {{true, some_client, some_mac}}}).at(0);
  for (size_t size = 0; size <= segment.size(); ++size) {
    EXPECT_EQ(parse_segment(segment.substr(0, size)).has_value(), size >= segment.size());
    EXPECT_EQ(parse_arp(arp.substr(0, size)).has_value(), size >= arp.size());
    EXPECT_EQ(parse_notice(notice.substr(0, size)).has_value(), size >= notice.size());
  }
}

TEST(Packets, notices_copy_the_newest_clients) {
  ApiClients owner, standby;
  standby.apply(ClientChange{true, some_client, some_mac});
  for (uint16_t port = 0; port <= api_clients_max; ++port)
    owner.apply(ClientChange{true, {1, port}, some_mac});
  owner.apply(ClientChange{false, {1, 1}});
  for (const auto& frame : encode_notice({1, true, owner.all()}))
    standby.apply(*parse_notice(frame));
  EXPECT_EQ(standby.all(), owner.all());
  EXPECT_EQ(standby.all().size(), api_clients_max - 1);
  EXPECT_EQ(standby.all().front().client.port, 2);
}

}  // namespace
}  // namespace shoal::network
