#pragma once
// Runs one seed: a minute or more with clients, watches and faults, and then a quiet phase in which
// everything must converge. If a fault took a backup, a second cluster then starts from it. Another
// cluster with a replicated volume gets the same faults. Equal options give equal reports.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cluster-tests/sim/harness/faults.hpp"
#include "cluster-tests/sim/harness/sim_cluster.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/planted/marks.hpp"

namespace shoal::sim {

inline constexpr Duration simulated_min = 60s;
inline constexpr size_t operations_min = 1000;
inline constexpr size_t faults_min = 10;
inline constexpr size_t api_answers_min = 300;

struct RunOptions {
  uint64_t seed = 1;
  size_t nodes = 0;               // 0: 3, 5 or 7, by the seed
  std::optional<size_t> workers;  // additional nodes without a replica; unset: see workers_of()
  size_t faults = 20;
  bool stop_at_first = false;               // stop at the first violation
  std::optional<std::vector<size_t>> only;  // the numbers of the faults to keep
  std::optional<std::vector<Fault>> plan;   // in place of the seed's plan, for stories
  std::vector<std::string> show;            // see show()
};

struct Report {
  uint64_t seed = 0;
  size_t nodes = 0;
  size_t operations = 0;  // answered
  size_t unanswered = 0;
  size_t retries = 0;
  std::map<std::string, uint64_t> faults;
  size_t elections = 0;
  size_t reconfigurations = 0;
  uint64_t deaths = 0;
  uint64_t watch_events = 0;
  uint64_t snapshots = 0;  // installed
  size_t api_answers = 0;
  uint64_t api_events = 0;    // of watches of the API
  size_t rollouts = 0;        // changes of Deployments that users asked for
  size_t deaths_checked = 0;  // of nodes, by dead_node_is_noticed
  planted::MarkCounts marks{};
  Duration simulated{0};
  uint64_t trace_hash = 0;
  std::vector<std::string> plan;
  std::vector<Violation> violations;
};

size_t nodes_of(const RunOptions& options);
// If the seed chooses the nodes, it adds two workers to three of them.
size_t workers_of(const RunOptions& options);
Report run_seed(const RunOptions& options);
// Measures how many seconds of an idle cluster are simulated per real second.
double idle_seconds_per_s(size_t nodes, Duration lasting);

// Prints each committed change whose key contains one of the texts, with the simulated time. Also
// prints the log while the result exists. Does nothing without texts, and never changes the run.
std::unique_ptr<LogListener> show(SimCluster& cluster, std::vector<std::string> texts);

}  // namespace shoal::sim
