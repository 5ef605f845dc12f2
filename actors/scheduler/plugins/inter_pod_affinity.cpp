// InterPodAffinity places pods near some pods and away from others. It works in both directions: a
// new pod is also refused if a placed pod has an anti-affinity to it.

#include <algorithm>

#include "actors/scheduler/model/affinity_term.hpp"
#include "actors/scheduler/model/work_marks.hpp"
#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

// Weight in the score if the new pod matches a required affinity of a placed pod.
constexpr int64_t required_affinity_weight = 1;
// The preferences of placed pods count until they have taken this many steps. The pods of one
// tenant can therefore not make those of another one too expensive to schedule.
constexpr int64_t preference_steps_max = 500'000;

class InterPodAffinity final : public Relation {
 public:
  InterPodAffinity(const Cluster& cluster, const PodClass& pod) : cluster_(cluster), pod_(pod) {
    for (const auto& term : pod.near) near_.emplace_back(cluster.topology(term.topology_key));
    for (const auto& term : pod.apart) apart_.emplace_back(cluster.topology(term.topology_key));
    cluster.work.add(std::ssize(cluster.nodes()) / 8 * (std::ssize(near_) + std::ssize(apart_)));
    is_its_own_neighbour_ = wants_near(pod);
    count_selected_pods();
    count_selecting_pods();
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
    const Add add = [&](DomainCounts& counts, int64_t weight) {
      counts.add(node, pods.all * weight);
    };
    count_neighbour(pod, add);
    for (size_t i = 0; i < apart_.size(); ++i)
      if (selects(pod_.apart[i], pod, cluster_)) add(apart_[i], 1);
    for (const auto& term : pod_.prefer) count_term(term, pod, wishes_, term.weight, add);
    if (pod.apart.empty() && pod.prefer.empty() && pod.near.empty()) return;
    const WorkMark mark = mark_if_foreign(cluster_, pod_, pod, *cluster_.nodes()[node]);
    count_refusals(pod, add);
    count_preferences(pod, add);
  }

 private:
  // Adds the pods of one class to some counts, with a weight.
  using Add = std::function<void(DomainCounts& counts, int64_t weight)>;

  Add all_pods_of(const PlacedClass* placed) const {
    return [this, placed](DomainCounts& counts, int64_t weight) {
      cluster_.work.add(std::ssize(placed->nodes));
      for (const auto& [name, on] : placed->nodes)
        if (on.node->present) counts.add(on.node->position, on.pods.all * weight);
    };
  }

  // Calls `visit` for the placed classes that a term of the pod may select.
  template <class Visit>
  void each_candidate(const AffinityTerm& term, Visit visit) const {
    if (cluster_.work.is_exhausted()) return;
    for (const auto* placed : cluster_.placed().selected_by(term.pods, cluster_.work))
      if (!cluster_.work.is_exhausted()) visit(*placed->cls, all_pods_of(placed));
  }

  void count_selected_pods() {
    if (!near_.empty())
      each_candidate(pod_.near.front(),
                     [&](const PodClass& other, const Add& add) { count_neighbour(other, add); });
    for (size_t i = 0; i < apart_.size(); ++i)
      each_candidate(pod_.apart[i], [&](const PodClass& other, const Add& add) {
        if (selects(pod_.apart[i], other, cluster_)) add(apart_[i], 1);
      });
    for (const auto& term : pod_.prefer)
      each_candidate(term, [&](const PodClass& other, const Add& add) {
        count_term(term, other, wishes_, term.weight, add);
      });
  }

  void count_selecting_pods() {
    for (const auto* placed : cluster_.placed().refusing(pod_)) {
      if (cluster_.work.is_exhausted()) break;
      const WorkMark mark = mark_if_foreign(cluster_, pod_, *placed);
      count_refusals(*placed->cls, all_pods_of(placed));
    }
    auto preferring = cluster_.placed().preferring(pod_);
    std::ranges::stable_partition(
        preferring, [&](const auto* placed) { return placed->cls->namespace_ == pod_.namespace_; });
    const int64_t end = cluster_.work.steps() + preference_steps_max;
    for (const auto* placed : preferring) {
      if (cluster_.work.steps() >= end) break;
      const WorkMark mark = mark_if_foreign(cluster_, pod_, *placed);
      count_preferences(*placed->cls, all_pods_of(placed));
    }
  }

  // A pod counts as a neighbour only if all terms select it.
  bool wants_near(const PodClass& other) const {
    return std::all_of(pod_.near.begin(), pod_.near.end(),
                       [&](const auto& term) { return selects(term, other, cluster_); });
  }

  bool is_near(size_t node) const {
    bool all = true, anybody = false;
    for (const auto& counts : near_) {
      if (!counts.has_domain(node)) return false;
      all &= counts.at(node) > 0;
      anybody |= counts.total() > 0;
    }
    // If a pod matches its own affinity and no other such pod exists, it may be placed anywhere.
    // Otherwise the first pod of a group could never be placed.
    return all || (!anybody && is_its_own_neighbour_);
  }

  void count_neighbour(const PodClass& other, const Add& add) {
    if (!near_.empty() && wants_near(other))
      for (auto& counts : near_) add(counts, 1);
  }

  void count_refusals(const PodClass& other, const Add& add) {
    for (const auto& term : other.apart) count_term(term, pod_, refused_, 1, add);
  }

  void count_preferences(const PodClass& other, const Add& add) {
    for (const auto& term : other.prefer) count_term(term, pod_, wishes_, term.weight, add);
    for (const auto& term : other.near)
      count_term(term, pod_, wishes_, required_affinity_weight, add);
  }

  // A topology key that no node has gets no counts, because each check of a node reads all counts.
  void count_term(const AffinityTerm& term, const PodClass& selected, CountsByKey& counts,
                  int64_t weight, const Add& add) {
    if (!selects(term, selected, cluster_)) return;
    cluster_.work.add(lookup_steps);
    if (const auto& topology = cluster_.topology(term.topology_key); topology.domains > 0)
      add(counts.try_emplace(term.topology_key, topology).first->second, weight);
  }

  const Cluster& cluster_;
  const PodClass& pod_;
  std::vector<DomainCounts> near_, apart_;  // for each required term of the pod
  CountsByKey refused_;                     // placed pods with an anti-affinity to this pod
  CountsByKey wishes_;                      // sums of weights in both directions
  bool is_its_own_neighbour_ = false;
};

}  // namespace

// Never null, because terms of placed pods can select a pod that has no terms itself.
std::unique_ptr<Relation> inter_pod_affinity(const Cluster& cluster, const PodClass& pod) {
  return std::make_unique<InterPodAffinity>(cluster, pod);
}

}  // namespace shoal::scheduler
