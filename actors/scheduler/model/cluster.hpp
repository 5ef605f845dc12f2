#pragma once
// Cluster is the scheduler's model of the nodes and the pods on them. It is updated with each
// change. Sums per node (resources, ports, volumes) are adjusted and never recomputed,
// so the cost of a round depends on what changed. The model includes *assumed* pods: a node was
// chosen for them, but their binding has not been seen yet. Not thread safe; pure.

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/scheduler/model/class_index.hpp"
#include "actors/scheduler/model/inventory.hpp"
#include "actors/scheduler/model/node_state.hpp"
#include "actors/scheduler/model/storage.hpp"
#include "actors/scheduler/model/work.hpp"

namespace shoal::images {
struct PushedImage;
}

namespace shoal::scheduler {

struct PlacedPod {
  ClassPtr cls;
  NodeName node;
  bool leaving = false;  // being deleted
  bool assumed = false;
  int64_t started_unix_s = INT64_MAX;  // the maximum if the pod has not started
  PodCount count() const { return {1, leaving ? 0 : 1}; }
};

// The parts of a PodDisruptionBudget that preemption uses.
struct Budget {
  schema::LabelSelector pods;
  int32_t disruptions_allowed = 0;
};

// Groups nodes by the value of one label. Each value is a domain with a number.
struct Topology {
  std::vector<int32_t> domain_of;  // by the node's position in nodes(); -1: without this label
  int32_t domains = 0;
};

// Returns "default/web-1". Never empty, unique among pods.
std::string pod_key(std::string_view namespace_, std::string_view name);

class Cluster {
 public:
  // Returns true if something changed that may affect scheduling.
  bool put_node(const core::Node& node);
  bool remove_node(std::string_view name);
  bool put_namespace(std::string_view name, const Labels& labels);
  void remove_namespace(std::string_view name);

  // Records a pod that was seen on its node, and replaces what was known or assumed about it.
  // Returns true if that was different.
  bool place(const std::string& key, ClassPtr cls, const NodeName& node, bool leaving,
             int64_t started_unix_s = INT64_MAX);
  void assume(const std::string& key, ClassPtr cls, const NodeName& node);
  // Returns false if the pod was not on any node.
  bool remove_pod(const std::string& key);
  // Removes every pod and choice of a volume or device that is still only assumed.
  void forget_assumed();
  bool knows(const std::string& key) const { return pods_.contains(key); }
  size_t pods() const { return pods_.size(); }
  // Keeps room on a node for a pod that has preempted others. An empty `node` ends the nomination.
  // Returns true if the pod was nominated for another node before.
  bool nominate(const std::string& key, const ClassPtr& cls, const NodeName& node);

  // Sorted by name. Positions are stable until a node is added or removed.
  const std::vector<const NodeState*>& nodes() const {
    if (!in_order_) reorder();
    return ordered_;
  }
  const NodeState* find(std::string_view name) const;
  // Computed once for each label key after the nodes have changed. Keys that no node has share one
  // topology without domains.
  const Topology& topology(const std::string& key) const;
  const Labels* namespace_labels(std::string_view name) const;
  const ClassIndex& placed() const { return placed_; }
  using Pods = std::map<std::string_view, const PlacedPod*>;  // by pod_key()
  const Pods& pods_on(const NodeState& node) const { return nodes_.at(node.name)->pods; }
  bool has_pods_below(int32_t priority) const;
  int32_t users_of(const ClaimUse& claim) const;
  // The number of placed pods of a group that are not being deleted.
  int32_t members_of(const std::string& group) const;
  // The nodes that have an image, and its size in bytes there. Null if no node has it.
  const std::map<NodeName, int64_t>* nodes_with(const std::string& image) const;

  Storage storage;
  Inventory devices;
  ObjectTable<images::PushedImage> pushed_images;
  std::map<std::string, Budget> budgets;  // by namespace/name
  ClassTable& classes() { return classes_; }
  // The position at which the next search for nodes begins, so that all nodes are used in turn.
  size_t next_start = 0;
  mutable Work work;  // counts the work of all readers of this model

 private:
  struct Node {
    NodeState state;
    Pods pods;
    api::StringMap<int64_t> images;
  };
  Node& node_of(const NodeName& name);
  void drop_if_unused(const Node& node);
  void set_images(Node& node, api::StringMap<int64_t> images);
  void count(std::string_view key, const PlacedPod& pod, PodCount pods);
  void reorder() const;
  void find_topologies() const;

  std::map<NodeName, std::unique_ptr<Node>, std::less<>> nodes_;
  mutable std::vector<const NodeState*> ordered_;
  mutable bool in_order_ = true;
  // For lookups only; the order of iteration is not deterministic.
  std::unordered_map<std::string, PlacedPod> pods_;
  std::vector<std::string> assumed_;
  std::map<std::string, NodeName> nominations_;
  ClassIndex placed_;
  std::map<int32_t, int32_t> priorities_;  // the number of pods with each
  std::map<std::string, int32_t> claim_users_, group_members_;
  std::map<std::string, std::map<NodeName, int64_t>> images_;
  std::map<std::string, Labels, std::less<>> namespaces_;
  // For each label key of a node, and for the empty key. Empty: the nodes have changed.
  mutable std::map<std::string, std::optional<Topology>> topologies_;
  ClassTable classes_;
  uint64_t generation_ = 0;
};

}  // namespace shoal::scheduler
