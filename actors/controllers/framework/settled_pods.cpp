#include "actors/controllers/framework/settled_pods.hpp"

#include <algorithm>

namespace shoal::controllers {

void SettledPods::set_terms(Terms terms) {
  if (terms == terms_) return;
  terms_ = std::move(terms);
  pods_.clear();
}

const SettledPods::Entry* SettledPods::find(Revision pod) const {
  const auto found = std::ranges::lower_bound(pods_, pod, {}, &Entry::revision);
  return found != pods_.end() && found->revision == pod ? &*found : nullptr;
}

bool SettledPods::contain(Revision pod) const {
  const Entry* entry = find(pod);
  return entry && now_ - entry->since >= settled_after;
}

void SettledPods::set_in_order(std::vector<Revision> pods) {
  std::ranges::sort(pods);
  std::vector<Entry> next;
  next.reserve(pods.size());
  for (const Revision pod : pods) {
    const Entry* known = find(pod);
    next.push_back({pod, known ? known->since : now_});
  }
  pods_ = std::move(next);
}

}  // namespace shoal::controllers
