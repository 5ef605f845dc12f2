#include "actors/scheduler/model/affinity_term.hpp"

#include <algorithm>

namespace shoal::scheduler {
namespace {

bool matches_namespace(const AffinityTerm& term, const std::string& namespace_,
                       const Cluster& cluster) {
  if (term.all_namespaces) return true;
  if (std::ranges::binary_search(term.namespaces, namespace_)) return true;
  if (!term.by_namespace_selector) return false;
  cluster.work.add(lookup_steps + steps_to_match(term.namespace_selector));
  const auto* labels = cluster.namespace_labels(namespace_);
  return labels && term.namespace_selector.matches(*labels);
}

}  // namespace

bool selects(const AffinityTerm& term, const PodClass& other, const Cluster& cluster) {
  cluster.work.add(2);
  if (!matches_namespace(term, other.namespace_, cluster)) return false;
  cluster.work.add(steps_to_match(term.pods));
  return term.pods.matches(other.labels);
}

}  // namespace shoal::scheduler
