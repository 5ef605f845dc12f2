#pragma once
// ClassIndex finds the placed pods that may matter to a new pod, so that affinity and spreading
// cost time for these pods only, and not for all pods of the cluster. A search may return more
// classes than match, but never fewer. Not thread safe; pure.

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "actors/scheduler/model/node_state.hpp"
#include "actors/scheduler/model/work.hpp"

namespace shoal::scheduler {

// The nodes that have pods of one class.
struct PlacedClass {
  struct OnNode {
    const NodeState* node = nullptr;  // may not be present
    PodCount pods;
  };
  ClassPtr cls;
  std::map<NodeName, OnNode> nodes;
};

class ClassIndex {
 public:
  // `node` must stay at its address while it has pods.
  void count(const ClassPtr& cls, const NodeState& node, PodCount pods);

  // The results are valid until the next call of count(), and contain each class once.
  using Found = std::vector<const PlacedClass*>;
  Found selected_by(const schema::LabelSelector& selector, Work& work) const;
  Found owned_by(const Uid& owner) const;
  // Classes with a term that may select this pod. A term that is confined to a few other
  // namespaces is never looked at, so the pods of one tenant do not slow down those of another.
  Found refusing(const PodClass& pod) const;    // required anti-affinity
  Found preferring(const PodClass& pod) const;  // all other terms; they only affect scores

 private:
  Found find(const std::vector<std::string>& keys) const;

  std::map<uint64_t, PlacedClass> classes_;  // by PodClass::id
  std::map<std::string, std::map<uint64_t, const PlacedClass*>> by_key_;
};

}  // namespace shoal::scheduler
