#pragma once
// StepRunner carries out the steps of a plan: it chooses the targets, has them injected, and waits
// for the recovery. A step that fails halts the run. Not thread safe.

#include "tools/chaos/database/database_clients.hpp"
#include "tools/chaos/runner/halt_monitor.hpp"
#include "tools/chaos/search/explorer.hpp"
#include "tools/chaos/workload/workload.hpp"

namespace shoal::chaos {

// The referenced objects must outlive the call of run() or explore().
struct StepRunner {
  const ChaosPlan& plan;
  bool force = false;        // as in the RunRequest
  ClusterInventory cluster;  // is updated before each step
  Connections& connections;
  RunControl& control;
  Injector& injector;
  const HaltMonitor& halt_monitor;
  Workload& workload;
  std::optional<DatabaseClients>& database;  // empty if the game day has none
  json::Array carried_out = {};              // the steps so far, for a replay; see record_step()

  // Blocks until the plan is finished or the run is halted. Returns the steps of a preset that it
  // had to leave out, each with its reason.
  std::vector<std::string> run();
  // Like run(), but draws the steps. Returns their coverage.
  json::Value explore();

 private:
  Result<std::vector<FaultTarget>> find_targets(const PlannedStep& planned);
  Status inject_step(const PlannedStep& planned);
  Result<GameStep> draw_step(Explorer& explorer, uint64_t choice);
  bool pause_before_step(Duration pause, Duration ends);
  void await_recovery();
  void await_late_damage();
};

}  // namespace shoal::chaos
