#pragma once
// NodeState is what filters and scores know about one node: its properties, and the sums over its
// pods. A plain value; pure.

#include <map>
#include <string>
#include <vector>

#include "actors/scheduler/model/pod_class.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::core {
struct Node;
}

namespace shoal::scheduler {

// A number of pods; negative if they are removed.
struct PodCount {
  int32_t all = 0;
  int32_t staying = 0;  // those that are not being deleted
  PodCount operator-() const { return {-all, -staying}; }
};
inline constexpr PodCount one_pod{1, 1};

// Adds `amount` to the counter of `key`, and removes the counter when it reaches zero.
template <class Counters, class Key>
void add_to_counter(Counters& counters, const Key& key, int32_t amount) {
  const auto count = counters[key] += amount;
  SHOAL_INVARIANT(count >= 0, "only what was counted is subtracted");
  if (count == 0) counters.erase(key);
}

struct NodeState {
  uint64_t generation = 0;  // changes with every change of the node
  size_t position = 0;      // in Cluster::nodes()
  bool present = false;     // false: pods refer to this node, but it does not exist
  // Pods that wait for their victims to leave this node, by pod_key(). They are not in the sums.
  std::map<std::string, ClassPtr> nominees;

  NodeName name;
  Labels labels;
  std::vector<core::Taint> taints;
  bool unschedulable = false;
  Resources allocatable;
  int64_t pods_max = 0;

  Resources used;
  Assumed assumed;  // requests as scores count them
  int64_t pods = 0;
  std::map<HostPort, int32_t> ports;
  std::map<DiskUse, int32_t> disks;
  std::map<std::string, int32_t> claims;  // by ClaimUse::key

  // Copies the properties of the node. Returns false if they are the same as before.
  bool describe(const core::Node& node);
  // Adds one pod to the sums (`sign` is 1) or removes it (-1).
  void count(const PodClass& pod, int32_t sign);
};

}  // namespace shoal::scheduler
