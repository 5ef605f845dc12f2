#pragma once
// PodClass contains everything about a pod that the choice of a node depends on. Pods that are
// equal in this respect share one class, for example the replicas of a ReplicaSet. A class is
// computed once (selectors are parsed, requests are summed), and the results of filters and scores
// are kept per class instead of per pod. Immutable. Pure.

#include <compare>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/scheduler/model/resources.hpp"
#include "schema/base/ids.hpp"
#include "schema/kinds/core/affinity.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::core {
struct Pod;
}

namespace shoal::scheduler {

using schema::Labels;

// A host port that a pod uses.
struct HostPort {
  int32_t port = 0;
  std::string protocol;
  std::string address;  // 0.0.0.0: all addresses of the node
  auto operator<=>(const HostPort&) const = default;
};

// A term of pod affinity or anti-affinity: the pods it selects, and the label key that defines its
// topology domains.
struct AffinityTerm {
  schema::LabelSelector pods;
  std::vector<std::string> namespaces;
  bool all_namespaces = false;
  schema::LabelSelector namespace_selector;
  bool by_namespace_selector = false;
  std::string topology_key;
  int64_t weight = 0;  // only for preferences; negative: anti-affinity
};

struct SpreadTerm {
  std::string topology_key;
  schema::LabelSelector pods;
  int64_t max_skew = 1;
  int64_t domains_min = 1;
  bool required = false;        // DoNotSchedule
  bool by_owner = false;        // counts pods of the same controller instead of `pods`
  bool within_affinity = true;  // counts only on nodes the pod's node affinity allows
  bool within_taints = false;   // counts only on nodes whose taints the pod tolerates
};

// A PersistentVolumeClaim that a pod mounts, or one of its ResourceClaims.
struct ClaimUse {
  std::string name;
  std::string key;  // namespace/name
  // For a claim from a template: the pod that must own the claim. Otherwise empty.
  std::string pod_name;
  Uid pod_uid;
};

// A network disk that a pod mounts without a claim.
struct DiskUse {
  std::string id;
  bool shareable = false;  // other pods of the node may use it if they set this too
  auto operator<=>(const DiskUse&) const = default;
};

// Annotations of pods that are bound together or not at all: the name of the group in its
// namespace, and the number of pods that must have a node.
inline constexpr std::string_view group_annotation = "shoal.dev/pod-group";
inline constexpr std::string_view group_min_annotation = "shoal.dev/pod-group-min-count";
inline constexpr size_t group_pods_max = 500;

struct PodClass {
  uint64_t id = 0;  // assigned in the order in which classes were first seen
  std::string namespace_;
  Labels labels;
  Uid owner;  // uid of the controller; empty: none
  Resources requests;
  Assumed assumed;
  Labels node_selector;
  schema::Boxed<core::NodeSelector> required_nodes;
  std::vector<core::PreferredSchedulingTerm> preferred_nodes;
  std::vector<core::Toleration> tolerations;
  std::vector<HostPort> ports;
  std::vector<SpreadTerm> spread;
  std::vector<AffinityTerm> near;    // required
  std::vector<AffinityTerm> apart;   // required
  std::vector<AffinityTerm> prefer;  // weighted terms of affinity and anti-affinity
  int32_t priority = 0;
  std::string scheduler;            // spec.schedulerName
  std::vector<std::string> images;  // of all containers and image volumes
  std::vector<ClaimUse> claims;     // without duplicates
  std::vector<DiskUse> disks;
  // Has no duplicates. A claim that is not created yet has no key, and has its template's name.
  std::vector<ClaimUse> resource_claims;
  std::string group;     // namespace/name; empty: none
  size_t group_min = 0;  // 0: missing, or not a number from 1 to group_pods_max

  // Whether the placement of other pods can change which nodes this pod fits.
  bool depends_on_other_pods() const {
    return !near.empty() || !apart.empty() || has_required_spread();
  }
  bool has_required_spread() const;
};
using ClassPtr = std::shared_ptr<const PodClass>;

// Returns a class that is in no table and has no id.
PodClass class_of(const core::Pod& pod);

// All classes in use, found by their content. Not thread safe.
class ClassTable {
 public:
  ClassPtr of(const core::Pod& pod);
  size_t size() const { return classes_.size(); }

 private:
  void drop_unused();
  std::map<std::string, ClassPtr, std::less<>> classes_;
  uint64_t next_id_ = 1;
  // Number of classes at which unused ones are dropped; twice the number that was in use last.
  size_t sweep_at_ = 1024;
};

// class_key.cpp: computes the string that identifies a PodClass.

// `cheap` is a class without selectors, tolerations, affinities and spread constraints, which are
// expensive to compute. These are read from the pod.
std::string class_key(const core::Pod& pod, const PodClass& cheap);

}  // namespace shoal::scheduler
