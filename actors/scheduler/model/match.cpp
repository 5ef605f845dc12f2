#include "actors/scheduler/model/match.hpp"

#include <algorithm>

#include "schema/model/walk/select.hpp"

namespace shoal::scheduler {
namespace {

// `found` is the node's value of the label, or null if it does not have the label.
bool matches(const core::NodeSelectorRequirement& wanted, const std::string* found) {
  const auto op = schema::label_operator(wanted.operator_);
  return op && schema::meets(*op, wanted.values, found);
}

}  // namespace

bool matches_term(const core::NodeSelectorTerm& term, const NodeName& node, const Labels& labels) {
  if (term.matchExpressions.empty() && term.matchFields.empty()) return false;
  for (const auto& wanted : term.matchExpressions)
    if (!matches(wanted, labels.get(wanted.key))) return false;
  for (const auto& wanted : term.matchFields)
    if (!matches(wanted, wanted.key == "metadata.name" ? &node : nullptr)) return false;
  return true;
}

bool allows_node(const PodClass& pod, const NodeName& node, const Labels& labels) {
  for (const auto& [key, value] : pod.node_selector) {
    const auto* found = labels.get(key);
    if (!found || *found != value) return false;
  }
  if (!pod.required_nodes) return true;
  const auto& terms = pod.required_nodes->nodeSelectorTerms;
  return std::any_of(terms.begin(), terms.end(),
                     [&](const auto& term) { return matches_term(term, node, labels); });
}

const NodeName* named_node(const core::NodeSelector& selector) {
  if (selector.nodeSelectorTerms.size() != 1) return nullptr;
  for (const auto& wanted : selector.nodeSelectorTerms.front().matchFields)
    if (wanted.key == "metadata.name" && wanted.operator_ == "In" && wanted.values.size() == 1)
      return &wanted.values.front();
  return nullptr;
}

const core::Taint* untolerated_taint(const PodClass& pod, const std::vector<core::Taint>& taints) {
  for (const auto& taint : taints) {
    if (taint.effect != "NoSchedule" && taint.effect != "NoExecute") continue;
    if (!tolerates(pod.tolerations, taint)) return &taint;
  }
  return nullptr;
}

bool ports_collide(const HostPort& a, const HostPort& b) {
  if (a.port != b.port || a.protocol != b.protocol) return false;
  return a.address == b.address || a.address == "0.0.0.0" || b.address == "0.0.0.0";
}

}  // namespace shoal::scheduler
