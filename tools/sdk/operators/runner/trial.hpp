#pragma once
// A trial is one run of the scenario in a cluster of its own, with or without a fault. It compares
// the cluster with the baseline whenever a step has come to rest, and ends at the first difference.

#include <atomic>

#include "tools/sdk/operators/analysis/baseline.hpp"
#include "tools/sdk/operators/analysis/plan.hpp"
#include "tools/sdk/operators/runner/test_cluster.hpp"

namespace shoal::operators {

// The settings that all trials share.
struct TestSettings {
  scenario::Scenario scenario;
  std::vector<std::string> command;  // starts the operator
  std::string shoald;
  bool isolated = false;  // each trial gets a network of its own
  // A cluster in which nothing has changed for this long is at rest, whatever its state.
  Duration quiet{};
  tls::KeyPair certificate;  // of the proxy
  std::string ca_pem;
};

// The results of the runs without faults.
struct Reference {
  Baseline baseline;
  std::vector<Resource> resources;
  size_t first_watches = 0;  // the number of kinds that the operator watches after its start
};

struct TrialSetup {
  std::string folder;                    // is created, for logs
  const Reference* reference = nullptr;  // null for the runs that make it
  std::optional<Plan> plan;
  Duration patience{};          // a cluster that differs must be at rest for this long
  std::function<bool()> stops;  // polled regularly; true ends the trial with an error
  // The trial ends with this step, which is compared once more after several quiet periods.
  std::optional<size_t> last_step;
  // The trial sets this to the share of the last second in which the trial has used or awaited a
  // CPU.
  std::atomic<double>* cpu_demand = nullptr;
};

struct TrialResult {
  Trace trace;
  std::vector<Resource> resources;
  size_t first_watches = 0;
  Duration longest_pause{};  // between two changes of one step
  bool injected = false;
  int own_exits = 0;                    // of the operator
  std::vector<Difference> differences;  // at the end of the trace's last stage
  std::vector<Write> writes_after_fault;
};

// Blocks. Without a reference, it fails if the scenario does; Code::gone means that the operator
// has exited. The operator and the cluster have ended when it returns.
Result<TrialResult> run_trial(const TestSettings& settings, const TrialSetup& setup);

// Whether the step writes, and thus begins a stage.
bool is_write(const scenario::Step& step);

}  // namespace shoal::operators
