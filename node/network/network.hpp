#pragma once
// The parts of a node that manage its network; see docs/reference/networking.md. Routes and
// nftables stay in place when they stop, so that pods keep their network while shoald restarts.

#include "node/network/rules/policy_rules.hpp"
#include "node/network/sockets/kept_sockets.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"
#include "node/sync/sync.hpp"
#include "node/sync/writer.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::agent {
class PolicyGate;
}

namespace shoal::network {

struct NetworkSetup {
  LocalNode node;
  const store::WatchWindow* window = nullptr;  // of the local replica; must outlive the Syncs
  std::string resolv_conf;                     // a path
  node::WriterSetup writer;
  runtime::RuntimeRef runtime;
  const objects::LocalReplica* replica = nullptr;
  replica::CatchUp catch_up;
  std::shared_ptr<KeptSockets> sockets;
  // Is updated whenever the kernel has the current rules for NetworkPolicies.
  std::shared_ptr<agent::PolicyGate> policy_gate;
};

// Returns the Syncs `routes`, `services`, `policies`, `announcements` and `dns`.
std::vector<node::SyncSpec> network_syncs(const NetworkSetup& setup);

}  // namespace shoal::network
