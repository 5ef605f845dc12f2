#include "node/network/rules/external_address.hpp"

#include <gtest/gtest.h>

namespace shoal::network {
namespace {

TEST(ExternalAddress, is_a_public_address_that_belongs_to_the_machine) {
  const auto detected = [](const char* card, const char* address, const char* node_ip) {
    const Card cards[] = {{.name = card, .ips = {{*parse_ipv4(address)}}, .has_link = true}};
    const auto ip = detect_external_address(cards, *parse_ipv4(node_ip), parse_ipv4("5.0.0.100"));
    return ip ? print_ipv4(*ip) : "";
  };
  EXPECT_EQ(detected("eth1", "5.0.0.1", "10.0.0.1"), "5.0.0.1");
  EXPECT_EQ(detected("eth1", "5.0.0.1", "5.0.0.2"), "5.0.0.2");
  EXPECT_EQ(detected("lo", "5.0.0.1", "10.0.0.1"), "");
  for (const char* address : {"5.0.0.100", "172.31.0.1", "100.100.0.1", "169.254.0.1"})
    EXPECT_EQ(detected("eth1", address, "10.0.0.1"), "") << address;
}

TEST(ExternalAddress, yields_to_a_cloud_controller_unless_the_node_was_told) {
  core::Node node;
  const auto settled = [&](const char* own, bool told) {
    for (int writes = 0; const auto write = next_address_write(node, parse_ipv4(own), told);) {
      if (++writes > 3) return std::string("too many writes");
      const auto& next = write->object.as<core::Node>();
      if (write->verb == objects::Operation::Verb::update)
        node.metadata = next.metadata;
      else
        node.status = next.status;
    }
    std::string all;
    for (const auto& each : node.status.addresses) all += each.address + " ";
    return all;
  };
  EXPECT_EQ(settled("5.0.0.1", false), "5.0.0.1 ");
  EXPECT_EQ(settled("5.0.0.2", false), "5.0.0.2 ");
  node.status.addresses.push_back({"ExternalIP", "6.0.0.1"});
  EXPECT_EQ(settled("5.0.0.2", false), "6.0.0.1 ");
  EXPECT_EQ(settled("5.0.0.3", true), "5.0.0.3 6.0.0.1 ");
  EXPECT_EQ(settled("", false), "6.0.0.1 ");
  EXPECT_TRUE(node.metadata.annotations.empty());
}

}  // namespace
}  // namespace shoal::network
