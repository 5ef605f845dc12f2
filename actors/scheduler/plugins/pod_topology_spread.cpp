// PodTopologySpread distributes similar pods evenly over topology domains. Required constraints
// refuse a domain that would have too many pods more than the emptiest one. Other constraints,
// including the default ones for pods of every controller, lower the score of domains with many
// such pods.

#include <algorithm>
#include <cmath>

#include "actors/scheduler/model/affinity_term.hpp"
#include "actors/scheduler/model/match.hpp"
#include "actors/scheduler/plugins/plugins.hpp"

namespace shoal::scheduler {
namespace {

// One constraint, with the number of matching pods in each domain.
struct Spread {
  const SpreadTerm* term;
  DomainCounts counts;
  // For each node: whether its pods count. Empty if those of all nodes do.
  std::vector<char> node_counts;
  std::vector<char> is_eligible;  // for each domain: whether it contains such a node
  int64_t eligible_domains = 0;
  int64_t fewest = 0;
  // Larger if there are more domains, because the counts per domain are then smaller.
  double weight = 1;
  bool counts_itself = false;

  Spread(const SpreadTerm& t, const Topology& topology)
      : term(&t), counts(topology), is_eligible(static_cast<size_t>(topology.domains)) {}

  void add(size_t node, PodCount pods) {
    if (node_counts.empty() || node_counts[node]) counts.add(node, pods.staying);
  }

  bool is_too_full(size_t node) const {
    return counts.at(node) + counts_itself - fewest > term->max_skew;
  }

  void find_fewest() {
    if (!term->required) return;
    bool any = false;
    for (size_t domain = 0; domain < is_eligible.size(); ++domain) {
      if (!is_eligible[domain]) continue;
      fewest = any ? std::min(fewest, counts.counts()[domain]) : counts.counts()[domain];
      any = true;
    }
    if (!any || eligible_domains < term->domains_min) fewest = 0;
  }
};

class PodTopologySpread final : public Relation {
 public:
  PodTopologySpread(const Cluster& cluster, const PodClass& pod) : pod_(pod), work_(cluster.work) {
    for (const auto& term : pod.spread) {
      auto& spread = spreads_.emplace_back(term, cluster.topology(term.topology_key));
      spread.counts_itself = is_counted(term, pod);
      all_keys_ |= !term.by_owner;
    }
    for (auto& spread : spreads_) {
      if (work_.is_exhausted()) return;
      choose_nodes(cluster, spread);
      spread.weight = std::log(static_cast<double>(spread.eligible_domains + 2));
      count_placed(cluster.placed(), spread);
      spread.find_fewest();
    }
  }

  bool fits(const NodeState& node) const override {
    return std::ranges::all_of(spreads_, [at = node.position](const Spread& spread) {
      return !spread.term->required || (spread.counts.has_domain(at) && !spread.is_too_full(at));
    });
  }

  Verdict check(const NodeState& state) const override {
    const size_t node = state.position;
    for (const auto& spread : spreads_) {
      if (!spread.term->required) continue;
      if (!spread.counts.has_domain(node))
        return Refusal{
            {"node(s) didn't match pod topology spread constraints (missing required label)"},
            false,
            "label " + spread.term->topology_key};
      if (spread.is_too_full(node))
        return Refusal{{"node(s) didn't match pod topology spread constraints"},
                       true,
                       spread.term->topology_key + ": " + std::to_string(spread.counts.at(node)) +
                           " here, " + std::to_string(spread.fewest) + " at the fewest"};
    }
    return {};
  }

  int64_t score(const NodeState& state) const override {
    const size_t node = state.position;
    double sum = 0;
    for (const auto& spread : spreads_) {
      if (spread.term->required) continue;
      if (spread.counts.has_domain(node))
        sum += static_cast<double>(spread.counts.at(node)) * spread.weight +
               static_cast<double>(spread.term->max_skew - 1);
      else if (all_keys_)
        return -1;  // the node lacks a label, so it comes last
    }
    return std::llround(sum);
  }

  void count(const PodClass& other, size_t node, PodCount pods) override {
    for (auto& spread : spreads_) {
      if (!is_counted(*spread.term, other)) continue;
      if (spread.term->required) work_.add(std::ssize(spread.is_eligible) / 8);
      spread.add(node, pods);
      spread.find_fewest();
    }
  }

 private:
  bool is_counted(const SpreadTerm& term, const PodClass& other) const {
    work_.add(1);
    if (other.namespace_ != pod_.namespace_) return false;
    work_.add(steps_to_match(term.pods));
    return term.by_owner ? other.owner == pod_.owner : term.pods.matches(other.labels);
  }

  bool counts_all_nodes(const SpreadTerm& term) const {
    if (term.within_affinity && (pod_.required_nodes || !pod_.node_selector.empty())) return false;
    return !term.within_taints && (!term.required || spreads_.size() == 1);
  }

  void choose_nodes(const Cluster& cluster, Spread& spread) {
    if (counts_all_nodes(*spread.term)) {
      spread.is_eligible.assign(spread.is_eligible.size(), true);
      spread.eligible_domains = std::ssize(spread.is_eligible);
      return;
    }
    const int64_t steps = std::ssize(spreads_) / 4 + steps_to_match_node(pod_);
    for (size_t at = 0; at < cluster.nodes().size(); ++at) {
      const auto& node = *cluster.nodes()[at];
      if (!work_.add(1 + steps + std::ssize(node.taints) * std::ssize(pod_.tolerations))) return;
      bool counts = spread.counts.has_domain(at);
      for (const auto& other : spreads_)
        counts &= !other.term->required || !spread.term->required || other.counts.has_domain(at);
      if (spread.term->within_affinity) counts &= allows_node(pod_, node.name, node.labels);
      if (spread.term->within_taints) counts &= !untolerated_taint(pod_, node.taints);
      spread.node_counts.push_back(counts);
      if (!counts) continue;
      auto& eligible = spread.is_eligible[static_cast<size_t>(spread.counts.domain(at))];
      spread.eligible_domains += !eligible;
      eligible = true;
    }
  }

  void count_placed(const ClassIndex& index, Spread& spread) const {
    const auto& term = *spread.term;
    for (const auto* placed :
         term.by_owner ? index.owned_by(pod_.owner) : index.selected_by(term.pods, work_)) {
      if (work_.is_exhausted()) return;
      if (!is_counted(term, *placed->cls)) continue;
      work_.add(std::ssize(placed->nodes));
      for (const auto& [name, on] : placed->nodes)
        if (on.node->present) spread.add(on.node->position, on.pods);
    }
  }

  const PodClass& pod_;
  Work& work_;
  std::vector<Spread> spreads_;
  bool all_keys_ = false;
};

}  // namespace

std::unique_ptr<Relation> pod_topology_spread(const Cluster& cluster, const PodClass& pod) {
  if (pod.spread.empty()) return nullptr;
  return std::make_unique<PodTopologySpread>(cluster, pod);
}

}  // namespace shoal::scheduler
