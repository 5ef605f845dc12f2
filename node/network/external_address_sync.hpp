#pragma once
// The Sync `external-address` keeps the external address of this node in its Node. It changes
// nothing on the machine, so it also runs without --manage-network.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"

namespace shoal::network {

struct ExternalAddressSetup {
  node::WriterSetup writer;
  uint32_t node_ip = 0;
  std::optional<uint32_t> told;  // by --external-address
  bool detect = false;           // whether to look at the cards instead
};

node::SyncSpec external_address_sync(const ExternalAddressSetup& setup);

}  // namespace shoal::network
