// The ArpResponder of a node consists of one responder for each card that needs one.

#include <chrono>

#include "node/network/kernel/arp.hpp"
#include "node/network/kernel/machine.hpp"
#include "node/network/kernel/netlink.hpp"

namespace shoal::network {
namespace {

constexpr auto list_cards_every = std::chrono::seconds(1);

class AllCardsResponder final : public ArpResponder {
 public:
  AllCardsResponder(uint32_t node_ip, std::function<void()> on_change)
      : node_ip_(node_ip), on_change_(std::move(on_change)) {}

  void answer_for(std::set<uint32_t> addresses, bool only_retries) override {
    refresh_cards();
    std::map<CardId, std::set<uint32_t>> by_card;
    for (const auto ip : addresses)
      for (const auto& card : cards_for(ip, cards_, node_ip_))
        if (responder_of(card).ok()) by_card[id_of(card)].insert(ip);
    for (const auto& [id, responder] : responders_)
      responder->answer_for(by_card[id], only_retries);
  }

  Status announce(uint32_t ip) override {
    const auto cards = cards_for(ip, cards_, node_ip_);
    if (cards.empty())
      return {Code::unavailable,
              "cannot announce " + print_ipv4(ip) + ": no Ethernet interface has a link"};
    for (const auto& card : cards) {
      SHOAL_ASSIGN(auto* responder, responder_of(card));
      SHOAL_TRY(responder->announce(ip));
    }
    return {};
  }

  // Other nodes are neighbours on the card that has the address of this node.
  std::set<uint32_t> watch(const std::set<uint32_t>& machines) override {
    refresh_cards();
    for (const auto& card : cards_)
      if (card.has_address(node_ip_) && card.mac.size() == 6)
        if (const auto responder = responder_of(card); responder.ok())
          return (*responder)->watch(machines);
    return {};
  }

 private:
  using CardId = std::pair<uint32_t, std::string>;  // the index and the MAC address
  static CardId id_of(const Card& card) { return {card.index, card.mac}; }

  void refresh_cards() {
    const auto now = std::chrono::steady_clock::now();
    if (!cards_.empty() && now < listed_at_ + list_cards_every) return;
    auto cards = list_cards();
    if (!cards.ok()) return;
    listed_at_ = now;
    cards_ = std::move(*cards);
    std::erase_if(responders_, [&](const auto& each) {
      return std::ranges::count(cards_, each.first, id_of) == 0;
    });
  }

  Result<ArpResponder*> responder_of(const Card& card) {
    if (!responders_.contains(id_of(card))) {
      SHOAL_ASSIGN(auto started,
                   start_arp_on({card.index, card.mtu, card.mac}, node_ip_, on_change_));
      responders_[id_of(card)] = std::move(started);
    }
    return responders_[id_of(card)].get();
  }

  const uint32_t node_ip_;
  const std::function<void()> on_change_;
  std::vector<Card> cards_;
  std::chrono::steady_clock::time_point listed_at_;
  std::map<CardId, std::unique_ptr<ArpResponder>> responders_;
};

}  // namespace

std::unique_ptr<ArpResponder> ArpResponder::start(uint32_t node_ip,
                                                  std::function<void()> on_change) {
  return std::make_unique<AllCardsResponder>(node_ip, std::move(on_change));
}

}  // namespace shoal::network
