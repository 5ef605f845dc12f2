#pragma once
// PacketFilter manages the nftables tables of faults (rules/packet_rules.hpp) in one network
// namespace. Its functions block.

#include <functional>

#include "actors/chaos/faults/family.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::chaos {

class PacketFilter {
 public:
  PacketFilter() = default;  // of the node
  explicit PacketFilter(Fd network) : network_(std::move(network)) {}

  // Creates the table, unless it exists or the fault is over. `script` gets the time that is left.
  Status install(const ActiveFault& fault,
                 const std::function<Result<std::string>(Duration)>& script) const;
  void observe(ActiveFault& fault) const;
  // Also updates the evidence.
  Status remove(ActiveFault& fault) const;

 private:
  Status inside(const std::function<Status()>& work) const;
  Fd network_;
};

}  // namespace shoal::chaos
