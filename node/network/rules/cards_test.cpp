#include "node/network/rules/cards.hpp"

#include <gtest/gtest.h>

namespace shoal::network {
namespace {

Card linked_card(const std::string& name, const std::string& address = "") {
  Card card{.name = name, .mac = "123456", .has_link = true, .is_bridge = name == "docker0"};
  if (const auto network = parse_ipv4_range(address))
    card.ips.push_back({*parse_ipv4(address.substr(0, address.find('/'))), *network});
  return card;
}

TEST(Cards, an_address_is_announced_in_its_network_or_else_on_all_real_cards) {
  std::vector<Card> cards{linked_card("eth0", "10.0.0.1/24"), linked_card("eth1", "192.0.2.1/24"),
                          linked_card("eth2"), linked_card("docker0", "172.17.0.1/16"),
                          linked_card("veth12", "10.244.0.1/32")};
  const auto names = [&](const char* ip) {
    std::string text;
    for (const auto& card : cards_for(*parse_ipv4(ip), cards, *parse_ipv4("10.0.0.1")))
      text += card.name + " ";
    return text;
  };
  EXPECT_EQ(names("10.0.0.200"), "eth0 ");
  EXPECT_EQ(names("192.0.2.200"), "eth1 ");
  EXPECT_EQ(names("198.51.100.1"), "eth0 eth1 eth2 ");
  EXPECT_EQ(attached_networks(cards).size(), 3u);
  cards[1].has_link = false;
  cards[2].is_port = true;
  EXPECT_EQ(names("198.51.100.1"), "eth0 ");
  EXPECT_EQ(attached_networks(cards).size(), 2u);
}

TEST(Cards, a_lost_address_is_replaced_only_in_its_own_network) {
  const std::vector<Card> cards{linked_card("eth0", "192.0.2.1/24"),
                                linked_card("eth1", "10.0.0.7/24"),
                                linked_card("eth2", "10.0.0.8/24")};
  const auto chosen = [&](const char* ip) {
    return print_ipv4(address_in_place_of(*parse_ipv4(ip), cards));
  };
  EXPECT_EQ(chosen("10.0.0.8"), "10.0.0.8");
  EXPECT_EQ(chosen("10.0.0.1"), "10.0.0.7");
  EXPECT_EQ(chosen("10.0.1.1"), "0.0.0.0");
}

}  // namespace
}  // namespace shoal::network
