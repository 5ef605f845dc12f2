#pragma once
// PodLifetimes checks how pods are created and ended. It reports these violations:
//
//   pod_outlives_short_fault   a pod that cannot be replaced was deleted or failed although its
//                              node was unavailable for less than the pod's toleration, or its
//                              container was restarted although its node was not
//   pod_creation_is_bounded    one owner created more than pods_per_minute_max pods in a minute
//
// Pure.

#include <deque>
#include <map>
#include <optional>
#include <string>

#include "cluster-tests/sim/checkers/shared.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::sim {

inline constexpr Duration default_toleration = 300s;  // as in Kubernetes
// The simulated workloads have at most 10 pods, and their users change them about every 6 s.
inline constexpr size_t pods_per_minute_max = 60;

// A pod that has a node and cannot be replaced.
struct ProtectedPod {
  std::string name;
  Uid uid;
  std::string node;
  Duration toleration = default_toleration;
  uint64_t restarts = 0;  // of its container
};

class PodLifetimes {
 public:
  explicit PodLifetimes(Violations& violations) : violations_(violations) {}

  // `available`: the cluster believes that the node is Ready, and it has no NoExecute taint.
  void node_is(const std::string& node, bool available, Duration now);
  // An administrator has removed the node, which ends the pods that it has now.
  void node_removed(const std::string& node);
  // A process has started on the node. Simulated containers do not outlive their process.
  void node_started(const std::string& node);

  void created(const std::string& owner, Duration now);
  // The pod was written and has not ended. Only such pods are checked when they end.
  void runs(const ProtectedPod& pod);
  // The pod was deleted or has failed, and its user did not ask for that.
  void ended(const Uid& uid, const std::string& how, Duration now);

 private:
  struct Outage {
    Duration began{0};
    std::optional<Duration> ended;
  };
  struct Followed {
    ProtectedPod pod;
    uint64_t restarts_allowed = 0;
    bool lost_its_node = false;  // it may be deleted, or restarted by a new node of that name
  };

  Violations& violations_;
  std::map<std::string, Outage> outages_;  // the latest of each node
  std::map<Uid, Followed> pods_;
  std::map<std::string, std::deque<Duration>> creations_;  // of the last minute, by owner
};

}  // namespace shoal::sim
