#pragma once
// Finds the pods that a term of pod affinity or anti-affinity selects, and counts them by topology
// domain. Pure.

#include <map>
#include <string>
#include <vector>

#include "actors/scheduler/model/cluster.hpp"

namespace shoal::scheduler {

bool selects(const AffinityTerm& term, const PodClass& other, const Cluster& cluster);

// A number for each domain of a topology.
class DomainCounts {
 public:
  explicit DomainCounts(const Topology& topology)
      : topology_(&topology), counts_(static_cast<size_t>(topology.domains)) {}
  bool has_domain(size_t node) const { return topology_->domain_of[node] >= 0; }
  int32_t domain(size_t node) const { return topology_->domain_of[node]; }
  // Returns 0 for a node without the topology's label.
  int64_t at(size_t node) const {
    return has_domain(node) ? counts_[static_cast<size_t>(topology_->domain_of[node])] : 0;
  }
  void add(size_t node, int64_t amount) {
    if (!has_domain(node)) return;
    counts_[static_cast<size_t>(topology_->domain_of[node])] += amount;
    total_ += amount;
  }
  int64_t total() const { return total_; }
  const std::vector<int64_t>& counts() const { return counts_; }

 private:
  const Topology* topology_;
  std::vector<int64_t> counts_;
  int64_t total_ = 0;
};

// One DomainCounts for each topology key in use.
using CountsByKey = std::map<std::string, DomainCounts>;

}  // namespace shoal::scheduler
