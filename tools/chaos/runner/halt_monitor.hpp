#pragma once
// HaltMonitor halts a run after an external event: `shoal chaos stop` has reached a node, somebody
// has killed a node, or no node answers any more. It has a thread of its own.

#include <map>
#include <thread>

#include "tools/chaos/runner/injector.hpp"

namespace shoal::chaos {

class HaltMonitor {
 public:
  // `nodes` is their state before the run. The other arguments must outlive this object.
  HaltMonitor(Connections& connections, RunControl& control, const Injector& injector,
              const std::vector<InventoryNode>& nodes, std::string local_cluster);

  // Halts the run if one of the nodes has been stopped since the run began. Thread safe.
  void check_stops(const std::vector<InventoryNode>& nodes) const;
  // Halts the run if a node of the local cluster has been killed since then. Thread safe.
  void check_kills() const;

 private:
  bool is_gone(const InventoryNode& node, const std::stop_token& stop) const;
  void check_silence(const InventoryNode& node, Duration now, const std::stop_token& stop);
  void watch(const std::stop_token& stop);

  Connections& connections_;
  RunControl& control_;
  const Injector& injector_;
  const std::vector<InventoryNode> before_;       // the nodes before the run
  const std::string local_cluster_;               // its name; empty if the cluster is not local
  const std::vector<std::string> killed_before_;  // the nodes that were killed before the run
  // Since which time of the run is_gone() has held for a node. Only the thread uses it.
  std::map<std::string, Duration> gone_since_;
  std::jthread thread_;
};

}  // namespace shoal::chaos
