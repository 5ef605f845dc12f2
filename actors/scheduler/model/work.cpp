#include "actors/scheduler/model/work.hpp"

namespace shoal::scheduler {
namespace {

constexpr int64_t requirement_steps = 4;
constexpr int64_t node_requirement_steps = 16;  // its operator is parsed each time
constexpr int64_t text_bytes_per_step = 32;

int64_t steps_to_compare(const std::string& text) {
  return 1 + std::ssize(text) / text_bytes_per_step;
}

int64_t steps_of_node_term(const core::NodeSelectorTerm& term) {
  int64_t steps = 1;
  for (const auto* requirements : {&term.matchExpressions, &term.matchFields}) {
    for (const auto& requirement : *requirements) {
      steps += node_requirement_steps;
      for (const auto& value : requirement.values) steps += steps_to_compare(value);
    }
  }
  return steps;
}

}  // namespace

int64_t steps_to_match(const schema::LabelSelector& selector) {
  return 1 + requirement_steps * std::ssize(selector.requirements());
}

int64_t steps_to_match_node(const PodClass& pod) {
  int64_t steps = requirement_steps * std::ssize(pod.node_selector);
  if (pod.required_nodes)
    for (const auto& term : pod.required_nodes->nodeSelectorTerms)
      steps += steps_of_node_term(term);
  for (const auto& term : pod.preferred_nodes) steps += steps_of_node_term(term.preference);
  return steps;
}

int64_t steps_to_count(const PodClass& pod) {
  int64_t steps = 1 + lookup_steps * (std::ssize(pod.requests.others) + std::ssize(pod.ports));
  for (const auto& claim : pod.claims) steps += lookup_steps * steps_to_compare(claim.key);
  for (const auto& disk : pod.disks) steps += lookup_steps * steps_to_compare(disk.id);
  return steps;
}

}  // namespace shoal::scheduler
