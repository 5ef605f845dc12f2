#include "actors/scheduler/model/class_index.hpp"

#include <algorithm>

#include "schema/base/invariant.hpp"

namespace shoal::scheduler {
namespace {

using Requirement = schema::LabelRequirement;

// The first characters of the keys of the index.
constexpr std::string_view has_label = "l", prefers = "p", refuses = "r";
constexpr char has_owner = 'o';

constexpr size_t keys_of_term_max = 16;

std::string label_key(std::string_view prefix, const std::string& label, const std::string& value) {
  return std::string(prefix) + label + '=' + value;
}

// An empty namespace stands for all of them.
std::string term_prefix(std::string_view relation, const std::string& namespace_) {
  return std::string(relation) + namespace_ + ' ';
}

// A term is listed under each of its namespaces and each value of one label that it requires. If
// that makes too many keys, it is listed without the label, or also without the namespaces.
void add_term_keys(std::string_view relation, const AffinityTerm& term,
                   std::vector<std::string>& keys) {
  const std::vector<std::string> any{""};
  const bool confined = !term.all_namespaces && !term.by_namespace_selector &&
                        term.namespaces.size() <= keys_of_term_max;
  const auto& namespaces = confined ? term.namespaces : any;
  const auto& all = term.pods.requirements();
  const auto required = std::ranges::find_if(all, [&](const Requirement& each) {
    return each.op == Requirement::Operator::in &&
           each.values.size() * namespaces.size() <= keys_of_term_max;
  });
  for (const auto& namespace_ : namespaces) {
    const std::string prefix = term_prefix(relation, namespace_);
    if (required == all.end()) {
      keys.push_back(prefix);
      continue;
    }
    for (const auto& value : required->values)
      keys.push_back(label_key(prefix, required->key, value));
  }
}

std::vector<std::string> keys_of(const PodClass& pod) {
  std::vector<std::string> keys{has_owner + pod.owner};
  for (const auto& [label, value] : pod.labels) keys.push_back(label_key(has_label, label, value));
  for (const auto* terms : {&pod.near, &pod.prefer})
    for (const auto& term : *terms) add_term_keys(prefers, term, keys);
  for (const auto& term : pod.apart) add_term_keys(refuses, term, keys);
  return keys;
}

std::vector<std::string> term_keys_for(std::string_view relation, const PodClass& pod) {
  std::vector<std::string> keys;
  for (const auto& prefix : {term_prefix(relation, pod.namespace_), term_prefix(relation, "")}) {
    keys.push_back(prefix);
    for (const auto& [label, value] : pod.labels) keys.push_back(label_key(prefix, label, value));
  }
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
  SHOAL_INVARIANT(0 <= here.pods.staying && here.pods.staying <= here.pods.all,
                  "the pods that stay are among the pods of a class");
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
ClassIndex::Found ClassIndex::selected_by(const schema::LabelSelector& selector, Work& work) const {
  std::vector<std::string> best;
  size_t fewest = SIZE_MAX;
  for (const auto& required : selector.requirements()) {
    if (required.op != Requirement::Operator::in) continue;
    work.add(2 * lookup_steps * std::ssize(required.values));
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
  work.add(lookup_steps * static_cast<int64_t>(std::min(fewest, classes_.size())));
  if (!best.empty()) return find(best);
  Found all;
  for (const auto& [id, placed] : classes_) all.push_back(&placed);
  return all;
}

ClassIndex::Found ClassIndex::owned_by(const Uid& owner) const {
  return find({has_owner + owner});
}

ClassIndex::Found ClassIndex::preferring(const PodClass& pod) const {
  return find(term_keys_for(prefers, pod));
}

ClassIndex::Found ClassIndex::refusing(const PodClass& pod) const {
  return find(term_keys_for(refuses, pod));
}

}  // namespace shoal::scheduler
