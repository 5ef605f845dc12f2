#include "node/network/rules/cards.hpp"

#include <algorithm>

namespace shoal::network {
namespace {

bool can_announce(const Card& card) {
  return card.mac.size() == 6 && card.has_link && !card.is_port && card.name != "lo" &&
         !card.name.starts_with("shoal-");
}

}  // namespace

bool Card::has_address(uint32_t ip) const {
  return std::ranges::count(ips, ip, &Ip::address) > 0;
}

Card card_with(uint32_t ip, std::span<const Card> cards) {
  for (const auto& card : cards)
    if (card.has_address(ip)) return card;
  return {};
}

bool is_pod_interface(std::string_view name) {
  return name.starts_with("veth") || name.starts_with("vh") || name.starts_with("shoal-");
}

std::vector<Ipv4Range> attached_networks(std::span<const Card> cards) {
  std::vector<Ipv4Range> networks;
  for (const auto& card : cards)
    for (const auto& ip : card.ips)
      if (can_announce(card) && ip.network.bits < 32 && !std::ranges::count(networks, ip.network))
        networks.push_back(ip.network);
  return networks;
}

uint32_t address_in_place_of(uint32_t wanted, std::span<const Card> cards) {
  uint32_t other = 0;
  for (const auto& card : cards) {
    if (card.has_address(wanted)) return wanted;
    for (const auto& ip : card.ips)
      if (!other && can_announce(card) && contains(ip.network, wanted)) other = ip.address;
  }
  return other;
}

std::vector<Card> cards_for(uint32_t ip, std::span<const Card> cards, uint32_t node_ip) {
  std::vector<Card> attached, others;
  for (const auto& card : cards) {
    if (!can_announce(card)) continue;
    if (std::ranges::any_of(card.ips, [&](const auto& own) { return contains(own.network, ip); }))
      attached.push_back(card);
    else if (card.has_address(node_ip) || !(card.is_bridge || is_pod_interface(card.name)))
      others.push_back(card);
  }
  return attached.empty() ? others : attached;
}

}  // namespace shoal::network
