#pragma once
// Metrics about the process, the replica and the tree of actors. All except ApplyMetrics are
// determined when the metrics are read.

#include <functional>
#include <vector>

#include "actors/runtime/supervision/tree.hpp"
#include "node/base/state/state.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"

namespace shoal::daemon {

// CPU, memory, heap and open files.
void measure_process(metrics::Registry& registry);
// Leadership, log positions and sizes. `state` must outlive the last read.
void measure_replica(metrics::Registry& registry, node::State& state);
// The disk that contains the data.
void measure_disk(metrics::Registry& registry, std::function<disk_pressure::DiskSpace()> space);
// The number of actors and of waiting messages in each top-level branch of the supervision tree.
void measure_actors(metrics::Registry& registry, std::function<std::vector<ActorView>()> tree);

// Counts the results of applied entries. Used on the thread that applies entries.
class ApplyMetrics {
 public:
  explicit ApplyMetrics(metrics::Registry& registry);
  void count(const store::Applied& applied);

 private:
  metrics::Counter& committed_;
  metrics::Counter& repeated_;
  metrics::Family<metrics::Counter>& refused_;
  metrics::Counter& puts_;
  metrics::Counter& deletes_;
};

}  // namespace shoal::daemon
