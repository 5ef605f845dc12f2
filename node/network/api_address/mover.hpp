#pragma once
// AddressMover carries out the LeaseElection: it writes the Lease, and runs --api-address-command.
// It never waits for either. One Sync uses it. For this folder only.

#include "node/network/api_address/api_address.hpp"

namespace shoal::network {

class AddressMover {
 public:
  static std::unique_ptr<AddressMover> make(const ApiAddressSetup& setup, uint32_t address);
  virtual ~AddressMover() = default;  // kills the command
  virtual Status run(const objects::View& view, node::SyncContext& context) = 0;
};

// The name of the command's check in `shoal status`.
inline constexpr const char* address_command_part = "api-address-command";

}  // namespace shoal::network
