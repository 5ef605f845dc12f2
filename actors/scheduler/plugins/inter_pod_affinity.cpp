// InterPodAffinity places pods near some pods and away from others. It works in both directions: a
// new pod is also refused if a placed pod has an anti-affinity to it.

#include <algorithm>

#include "actors/scheduler/affinity_term.hpp"
#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

// Weight in the score if the new pod matches a required affinity of a placed pod.
constexpr int64_t required_affinity_weight = 1;

class InterPodAffinity final : public Relation {
 public:
  InterPodAffinity(const Cluster& cluster, const PodClass& pod) : cluster_(cluster), pod_(pod) {
    for (const auto& term : pod.near) near_.emplace_back(cluster.topology(term.topology_key));
    for (const auto& term : pod.apart) apart_.emplace_back(cluster.topology(term.topology_key));
    is_its_own_neighbour_ = wants_near(pod);
    for (const auto& [id, placed] : related_classes())
      each_count(*placed->cls, [nodes = &placed->nodes](PlaceCounts& counts, int64_t weight) {
        for (const auto& [name, on] : *nodes)
          if (on.node->present) counts.add(on.node->position, on.pods.all * weight);
      });
  }

  bool fits(const NodeState& state) const override {
    const size_t node = state.position;
    return is_near(node) &&
           std::ranges::none_of(apart_, [&](const auto& counts) { return counts.at(node) > 0; }) &&
           std::ranges::none_of(refused_, [&](const auto& by) { return by.second.at(node) > 0; });
  }

  Verdict check(const NodeState& state) const override {
    const size_t node = state.position;
    if (!is_near(node)) return Refusal{{"node(s) didn't match pod affinity rules"}, false, ""};
    for (const auto& counts : apart_)
      if (counts.at(node) > 0)
        return Refusal{{"node(s) didn't match pod anti-affinity rules"}, true, ""};
    for (const auto& [key, counts] : refused_)
      if (counts.at(node) > 0)
        return Refusal{
            {"node(s) didn't satisfy existing pods anti-affinity rules"}, true, "by " + key};
    return {};
  }

  int64_t score(const NodeState& node) const override {
    int64_t sum = 0;
    for (const auto& [key, counts] : wishes_) sum += counts.at(node.position);
    return sum;
  }

  void count(const PodClass& pod, size_t node, PodCount pods) override {
    each_count(pod,
               [&](PlaceCounts& counts, int64_t weight) { counts.add(node, pods.all * weight); });
  }

 private:
  // The classes that the pod may select, and those that may select it.
  std::map<uint64_t, const PlacedClass*> related_classes() const {
    std::map<uint64_t, const PlacedClass*> related;
    const auto include = [&](const ClassIndex::Found& found) {
      for (const auto* placed : found) related[placed->cls->id] = placed;
    };
    include(cluster_.placed().selecting(pod_.labels));
    for (const auto* terms : {&pod_.near, &pod_.apart, &pod_.prefer})
      for (const auto& term : *terms) include(cluster_.placed().selected_by(term.pods));
    return related;
  }

  // A pod counts as a neighbour only if all terms select it.
  bool wants_near(const PodClass& other) const {
    return std::all_of(pod_.near.begin(), pod_.near.end(),
                       [&](const auto& term) { return selects(term, other, cluster_); });
  }

  bool is_near(size_t node) const {
    bool all = true, anybody = false;
    for (const auto& counts : near_) {
      if (!counts.has_place(node)) return false;
      all &= counts.at(node) > 0;
      anybody |= counts.total() > 0;
    }
    // If a pod matches its own affinity and no other such pod exists, it may be placed anywhere.
    // Otherwise the first pod of a group could never be placed.
    return all || (!anybody && is_its_own_neighbour_);
  }

  // Calls add(counts, weight) for all counts to which a pod of this class contributes.
  template <class Add>
  void each_count(const PodClass& other, Add add) {
    if (!near_.empty() && wants_near(other))
      for (auto& counts : near_) add(counts, 1);
    for (size_t i = 0; i < apart_.size(); ++i)
      if (selects(pod_.apart[i], other, cluster_)) add(apart_[i], 1);
    for (const auto& term : other.apart)
      if (selects(term, pod_, cluster_)) add(counts_of(refused_, term.topology_key, cluster_), 1);
    for (const auto& term : pod_.prefer)
      if (selects(term, other, cluster_)) add(wishes_of(term), term.weight);
    for (const auto& term : other.prefer)
      if (selects(term, pod_, cluster_)) add(wishes_of(term), term.weight);
    for (const auto& term : other.near)
      if (selects(term, pod_, cluster_)) add(wishes_of(term), required_affinity_weight);
  }

  PlaceCounts& wishes_of(const AffinityTerm& term) {
    return counts_of(wishes_, term.topology_key, cluster_);
  }

  const Cluster& cluster_;
  const PodClass& pod_;
  std::vector<PlaceCounts> near_, apart_;  // for each required term of the pod
  CountsByKey refused_;                    // placed pods with an anti-affinity to this pod
  CountsByKey wishes_;                     // sums of weights in both directions
  bool is_its_own_neighbour_ = false;
};

}  // namespace

// Never null, because terms of placed pods can select a pod that has no terms itself.
std::unique_ptr<Relation> inter_pod_affinity(const Cluster& cluster, const PodClass& pod) {
  return std::make_unique<InterPodAffinity>(cluster, pod);
}

}  // namespace shoal::scheduler
