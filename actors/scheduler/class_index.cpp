#include "actors/scheduler/class_index.hpp"

#include <algorithm>

namespace shoal::scheduler {
namespace {

using Requirement = schema::LabelRequirement;

// The first characters of the keys of the index.
constexpr char has_label = 'l', selects_label = 's', refuses_label = 'r', has_owner = 'o';

std::string label_key(char relation, const std::string& label, const std::string& value) {
  return relation + label + '=' + value;
}

// A term is listed under the values of one label that it requires, or else under the relation
// alone.
void add_term_keys(char relation, const AffinityTerm& term, std::vector<std::string>& keys) {
  const auto& all = term.pods.requirements();
  const auto required = std::ranges::find(all, Requirement::Operator::in, &Requirement::op);
  if (required == all.end()) return keys.push_back({relation});
  for (const auto& value : required->values)
    keys.push_back(label_key(relation, required->key, value));
}

std::vector<std::string> keys_of(const PodClass& pod) {
  std::vector<std::string> keys{has_owner + pod.owner};
  for (const auto& [label, value] : pod.labels) keys.push_back(label_key(has_label, label, value));
  for (const auto* terms : {&pod.near, &pod.apart, &pod.prefer})
    for (const auto& term : *terms) add_term_keys(selects_label, term, keys);
  for (const auto& term : pod.apart) add_term_keys(refuses_label, term, keys);
  return keys;
}

std::vector<std::string> term_keys_for(char relation, const Labels& labels) {
  std::vector keys{std::string{relation}};
  for (const auto& [label, value] : labels) keys.push_back(label_key(relation, label, value));
  return keys;
}

}  // namespace

void ClassIndex::count(const ClassPtr& cls, const NodeState& node, PodCount pods) {
  auto& placed = classes_[cls->id];
  if (!placed.cls) {
    placed.cls = cls;
    for (auto& key : keys_of(*cls)) by_key_[std::move(key)][cls->id] = &placed;
  }
  auto& here = placed.nodes[node.name];
  here = {&node, {here.pods.all + pods.all, here.pods.staying + pods.staying}};
  if (here.pods.all == 0) placed.nodes.erase(node.name);
  if (!placed.nodes.empty()) return;
  for (const auto& key : keys_of(*cls)) {
    auto& listed = by_key_[key];
    listed.erase(cls->id);
    if (listed.empty()) by_key_.erase(key);
  }
  classes_.erase(cls->id);
}

ClassIndex::Found ClassIndex::find(const std::vector<std::string>& keys) const {
  Found found;
  for (const auto& key : keys)
    if (const auto listed = by_key_.find(key); listed != by_key_.end())
      for (const auto& [id, placed] : listed->second) found.push_back(placed);
  if (keys.size() == 1) return found;
  std::ranges::sort(found, {}, [](const PlacedClass* placed) { return placed->cls->id; });
  found.erase(std::unique(found.begin(), found.end()), found.end());
  return found;
}

// Uses the required label that the fewest classes have.
ClassIndex::Found ClassIndex::selected_by(const schema::LabelSelector& selector) const {
  std::vector<std::string> best;
  size_t fewest = SIZE_MAX;
  for (const auto& required : selector.requirements()) {
    if (required.op != Requirement::Operator::in) continue;
    std::vector<std::string> keys;
    size_t classes = 0;
    for (const auto& value : required.values) {
      const auto listed =
          by_key_.find(keys.emplace_back(label_key(has_label, required.key, value)));
      if (listed != by_key_.end()) classes += listed->second.size();
    }
    if (classes >= fewest) continue;
    fewest = classes;
    best = std::move(keys);
  }
  if (!best.empty()) return find(best);
  Found all;
  for (const auto& [id, placed] : classes_) all.push_back(&placed);
  return all;
}

ClassIndex::Found ClassIndex::owned_by(const Uid& owner) const {
  return find({has_owner + owner});
}

ClassIndex::Found ClassIndex::selecting(const Labels& labels) const {
  return find(term_keys_for(selects_label, labels));
}

ClassIndex::Found ClassIndex::refusing(const Labels& labels) const {
  return find(term_keys_for(refuses_label, labels));
}

}  // namespace shoal::scheduler
