#pragma once
// HaltMonitor halts a run after an external event: `shoal chaos stop` has reached a node, somebody
// has killed a node, or no node answers any more. It has a thread of its own.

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
  void watch(const std::stop_token& stop) const;

  Connections& connections_;
  RunControl& control_;
  const Injector& injector_;
  const std::vector<InventoryNode> before_;
  const std::string local_cluster_;
  const std::vector<std::string> killed_before_;
  std::jthread thread_;
};

}  // namespace shoal::chaos
