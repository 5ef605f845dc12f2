#pragma once
// FailoverChecker compares what the cluster believes about its nodes with the faults that were
// injected. It reports these violations:
//
//   dead_node_is_noticed    a dead node is Ready or in an endpoint after dead_noticed_max
//   living_node_is_alive    a healthy node is declared dead, or still counts as dead after
//                           return_noticed_max
//   controllers_progress    a controller or the scheduler leaves work undone for progress_max
//
// The limits apply only while the cluster can act. They count from the last sample that was not
// calm (ClusterSample::calm), or in which the health of any node changed. Pure: a fold over
// samples.

#include <map>
#include <string>
#include <vector>

#include "actors/chaos/checkers/violations.hpp"
#include "schema/base/time.hpp"

namespace shoal::chaos {

inline constexpr Duration dead_noticed_max = 3s;
inline constexpr Duration return_noticed_max = 5s;
// A node that was declared dead three times may count as flapping, and then returns later.
inline constexpr Duration flapping_delay_max = 10s;
// A verdict about a node that has just returned may still be committed for this long.
inline constexpr Duration late_verdict_max = 2s;
// Shards leave a stalled node within 3 s. Their new host then has to start and do the work.
inline constexpr Duration progress_max = 4s;

// The defaults are for the simulator. Real machines get more time.
struct FailoverLimits {
  Duration dead_noticed = dead_noticed_max;
  Duration return_noticed = return_noticed_max;
  Duration progress = progress_max;
};

enum class Health : uint8_t {
  healthy,
  impaired,  // runs and is connected, but its disks are slow or hang
  dead,      // stopped, paused, or cut off from all other nodes
};

struct NodeSample {
  std::string name;
  Health health = Health::healthy;
  // The cluster's view of the node. A node without a Node object is not ready.
  bool ready = true;
  bool declared_dead = false;  // in its member record, or by a taint
  bool serves = false;         // one of its pods is a ready endpoint
};

struct ClusterSample {
  Duration now{0};
  // The healthy nodes are a majority and all reach each other, and each fault that was injected
  // since the previous sample shows in the health of a node.
  bool calm = true;
  std::vector<NodeSample> nodes;
  // Work that waits for a controller or the scheduler. The text stays the same while it waits.
  std::vector<std::string> waiting;
};

class FailoverChecker {
 public:
  explicit FailoverChecker(Violations& violations, FailoverLimits limits = {})
      : violations_(violations), limits_(limits) {}

  void sample(const ClusterSample& sample);
  // The cluster has committed the verdict that this node is dead.
  void declared_dead(const std::string& node, Duration now);
  // Returns how often a node was dead for long enough to be checked.
  size_t deaths_checked() const { return deaths_checked_; }

 private:
  struct Known {
    Health health = Health::healthy;
    Duration since{0};  // since when it has had this health in a calm cluster
    bool checked = false;
    bool counted = false;  // its current death counts as a check
  };
  void note_health(const ClusterSample& sample);
  void count_death(const NodeSample& node);
  void check_dead(const NodeSample& node);
  void check_living(const NodeSample& node);
  void check_progress(const ClusterSample& sample);
  void report(const char* checker, const std::string& what, std::vector<WitnessLine> witness = {});

  Violations& violations_;
  FailoverLimits limits_;
  std::map<std::string, Known> nodes_;
  std::map<std::string, int> verdicts_;  // how often each node was declared dead
  std::map<std::string, Duration> waiting_since_;
  Duration now_{0};
  Duration stable_since_{0};
  size_t deaths_checked_ = 0;
};

}  // namespace shoal::chaos
