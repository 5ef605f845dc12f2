#pragma once
// The Sync `tunnel` keeps the WireGuard device of an encrypted cluster, its peers, its routes and
// the rules against plain text; see docs/internals/tunnel.md. In other clusters it does nothing.
// Everything stays in place when it stops.

#include "node/network/network.hpp"

namespace shoal::network {

struct TunnelSetup {
  LocalNode node;
  std::string data_dir;
  std::string public_key;  // 32 bytes; the file of tunnel_key.hpp has the private one
  std::shared_ptr<MeasuredPaths> paths;
  const Clock* clock = nullptr;  // must outlive the Sync
};

// Call this before pods start. After a reboot, it keeps their packets on this machine until the
// first run of the Sync.
Result<node::SyncSpec> tunnel_sync(const TunnelSetup& setup);

}  // namespace shoal::network
