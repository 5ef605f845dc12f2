#pragma once
// StoreWatchers follow the changes of the store: one at every node, and some that move between
// nodes. Their events are checked against the guarantees of watches. One thread.

#include <memory>
#include <vector>

#include "cluster-tests/sim/checkers/watch_guarantees.hpp"
#include "cluster-tests/sim/harness/sim_cluster.hpp"

namespace shoal::sim {

class StoreWatchers {
 public:
  StoreWatchers(SimCluster& cluster, size_t roaming);
  void start();
  // Whether every watch has reached the revision of the replicas.
  bool caught_up() const;
  uint64_t events() const;

 private:
  struct Watcher {
    WatchGuarantees guarantees;
    std::string prefix;
    size_t node = 0;
    bool roams = false;
    Random random;
  };
  void later(Watcher& watcher);
  void reconcile(Watcher& watcher);

  SimCluster& cluster_;
  std::vector<std::unique_ptr<Watcher>> watchers_;
};

}  // namespace shoal::sim
