#pragma once
// ArpResponder answers ARP requests for addresses that the node's interface does not have. Unlike
// an address on the interface, its effect ends with the process and exposes no port of the node. It
// has a thread for each card that it uses, and needs CAP_NET_RAW.

#include <functional>
#include <memory>
#include <set>

#include "schema/base/result.hpp"

namespace shoal::network {

class ArpResponder {
 public:
  // Answers for each address on the cards that cards_for() chooses. One of its threads calls
  // `on_change` when the result of watch() changes.
  static std::unique_ptr<ArpResponder> start(uint32_t node_ip, std::function<void()> on_change);
  virtual ~ArpResponder() = default;
  // Replaces the addresses. The responder stops answering for an address when another machine
  // announces it. With `only_retries`, it answers only requests that no other machine has answered,
  // so that their sender repeats them.
  virtual void answer_for(std::set<uint32_t> addresses, bool only_retries) = 0;
  // Broadcasts one of the addresses, so that neighbours update their caches, and answers for it
  // again.
  virtual Status announce(uint32_t ip) = 0;
  // Sets the machines that get an ARP request every 100 ms. Returns those that once answered, but
  // have missed the last four requests. The kernel answers, so a busy or restarting program does
  // not make its machine look gone.
  virtual std::set<uint32_t> watch(const std::set<uint32_t>& machines) = 0;
};

}  // namespace shoal::network
