#pragma once
// The parts of a node that manage its network; see docs/reference/networking.md. Routes and
// nftables stay in place when they stop, so that pods keep their network while shoald restarts.

#include "node/network/rules/policy_rules.hpp"
#include "node/network/sockets/kept_sockets.hpp"
#include "node/sync/sync.hpp"
#include "node/sync/writer.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::network {

struct NetworkSetup {
  LocalNode node;
  const store::WatchWindow* window = nullptr;  // of the local replica; must outlive the Syncs
  std::string resolv_conf;                     // a path
  node::WriterSetup writer;
  // Does not block. Calls its argument once, on any thread.
  std::function<void(std::function<void(Result<std::vector<Sandbox>>)>)> list_sandboxes;
  // Blocks until the replica has caught up with the leader. Returns nothing if that takes too long.
  std::function<std::optional<objects::View>()> current_view;
  std::shared_ptr<KeptSockets> sockets;
  // Called whenever the kernel has the current rules for NetworkPolicies. Must not block.
  std::function<void(bool has_policies, ConnectedPods)> on_enforced;
};

// Returns the Syncs `routes`, `services`, `policies`, `announcements` and `dns`.
std::vector<node::SyncSpec> network_syncs(const NetworkSetup& setup);

}  // namespace shoal::network
