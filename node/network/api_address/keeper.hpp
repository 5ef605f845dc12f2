#pragma once
// AddressKeeper runs the election for the API address on a thread of its own. When this node takes
// the address, it rescues the clients of the former owner. For this folder only.

#include "node/network/api_address/api_address.hpp"
#include "node/network/api_address/packet_socket.hpp"

namespace shoal::network {

class AddressKeeper {
 public:
  static Result<std::unique_ptr<AddressKeeper>> start(const ApiAddressSetup& setup,
                                                      uint32_t address,
                                                      const SharedEthernet& ethernet);
  virtual ~AddressKeeper() = default;
  virtual void set_rank(size_t rank, bool alone) = 0;  // see CandidateState
};

}  // namespace shoal::network
