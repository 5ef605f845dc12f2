#pragma once
// The parts of a node that manage its network; see docs/reference/networking.md. Routes and
// nftables stay in place when they stop, so that pods keep their network while shoald restarts.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "node/network/rules/path_rules.hpp"
#include "node/network/rules/policy_rules.hpp"
#include "node/runtime/mailbox/runtime_ref.hpp"
#include "schema/base/published.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::agent {
class PolicyGate;
}

namespace shoal::network {

// Passes the measurements of the Sync `checkup` to the Syncs `routes` and `tunnel`. Thread safe.
class MeasuredPaths {
 public:
  PathMtus mtus() const { return *mtus_.get(); }
  void set(const PathMtus& mtus) {
    if (*mtus_.get() == mtus) return;
    mtus_.publish(mtus);
    wake_routes();
    wake_tunnel();
  }
  const node::SyncWaker wake_routes, wake_tunnel;

 private:
  Published<PathMtus> mtus_;
};

struct NetworkSetup {
  LocalNode node;
  const store::WatchWindow* window = nullptr;  // of the local replica; must outlive the Syncs
  node::WriterSetup writer;
  runtime::RuntimeRef runtime;
  const objects::LocalReplica* replica = nullptr;
  replica::CatchUp catch_up;
  // Is updated whenever the kernel has the current rules for NetworkPolicies. Null if the pods are
  // simulated.
  std::shared_ptr<agent::PolicyGate> policy_gate;
  std::function<bool()> partly_cut_off;  // that of cluster::Cluster
  std::shared_ptr<MeasuredPaths> paths = std::make_shared<MeasuredPaths>();
};

// Returns the Syncs `routes`, `services`, `policies` and `announcements`.
std::vector<node::SyncSpec> network_syncs(const NetworkSetup& setup);

}  // namespace shoal::network
