#pragma once
// Serves the Ingresses and Gateways of the cluster on this node; see docs/reference/ingress.md.

#include "actors/routing/route.hpp"
#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "node/network/rules/addresses.hpp"
#include "storage/store/watch_window.hpp"

namespace shoal::network {

struct IngressSetup {
  std::map<routing::ListenerPort, Address> addresses;  // at which the node listens
  LocalNode node;                                      // has addresses only if reaches_cluster_ips
  bool reaches_cluster_ips = false;
  std::string data_dir;
  std::string access_log;            // the path of the file; empty: none
  std::vector<std::string> proxies;  // see haproxy::Settings
  node::WriterSetup writer;
  // All must outlive the Sync.
  const store::WatchWindow* window = nullptr;
  const Clock* clock = nullptr;
  metrics::Registry* metrics = nullptr;
  // After each run, this gets the ports that cannot be opened, and the result of the last start.
  std::function<void(const std::vector<std::string>& port_errors, const Status& start)> on_result;
  std::shared_ptr<node::HealthBoard> health;
};

node::SyncSpec ingress_sync(IngressSetup setup);

}  // namespace shoal::network
