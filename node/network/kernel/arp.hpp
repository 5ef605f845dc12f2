#pragma once
// ArpResponder attracts the traffic for addresses that the node's interface does not have. Unlike
// an address on the interface, this ends with the process and exposes no port of the node. It has a
// thread of its own, and needs CAP_NET_RAW.

#include <memory>
#include <set>

#include "schema/vocab/result.hpp"

namespace shoal::network {

class ArpResponder {
 public:
  // Answers on the Ethernet interface that has this address.
  static Result<std::unique_ptr<ArpResponder>> start(uint32_t node_ip);
  virtual ~ArpResponder() = default;
  // Replaces the addresses. The responder stops answering for an address when another machine
  // announces it.
  virtual void answer_for(std::set<uint32_t> addresses) = 0;
  // Broadcasts one of the addresses, so that neighbours update their caches, and answers for it
  // again.
  virtual Status announce(uint32_t ip) = 0;
};

}  // namespace shoal::network
