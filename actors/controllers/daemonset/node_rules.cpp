#include "actors/controllers/daemonset/node_rules.hpp"

#include <algorithm>

#include "actors/scheduler/model/match.hpp"

namespace shoal::controllers {
namespace {

// Problems of a node do not remove the pods of DaemonSets, which may be needed to solve them.
std::vector<core::Toleration> tolerations_of(const core::PodSpec& spec) {
  std::vector<core::Toleration> all = spec.tolerations;
  const auto add = [&](const char* key, const char* effect) {
    core::Toleration added;
    added.key = std::string("node.kubernetes.io/") + key;
    added.operator_ = "Exists";
    added.effect = effect;
    const auto same = std::ranges::find_if(all, [&](const core::Toleration& other) {
      return other.key == added.key && other.effect == added.effect && other.value.empty() &&
             other.operator_ == added.operator_;
    });
    if (same == all.end())
      all.push_back(std::move(added));
    else
      *same = std::move(added);
  };
  add("not-ready", "NoExecute");
  add("unreachable", "NoExecute");
  for (const char* key : {"disk-pressure", "memory-pressure", "pid-pressure", "unschedulable"})
    add(key, "NoSchedule");
  if (spec.hostNetwork) add("network-unavailable", "NoSchedule");
  return all;
}

}  // namespace

NodeRules::NodeRules(const apps::DaemonSet& set) {
  const auto& spec = set.spec.template_.spec;
  node_name_ = spec.nodeName;
  pods_.node_selector = spec.nodeSelector;
  pods_.tolerations = tolerations_of(spec);
  if (spec.affinity && spec.affinity->nodeAffinity)
    pods_.required_nodes =
        spec.affinity->nodeAffinity->requiredDuringSchedulingIgnoredDuringExecution;
}

Eligibility NodeRules::of(const core::Node& node) const {
  const auto& metadata = node.metadata;
  if (!node_name_.empty() && node_name_ != metadata.name) return {};
  if (!scheduler::allows_node(pods_, metadata.name, metadata.labels)) return {};
  if (!scheduler::untolerated_taint(pods_, node.spec.taints)) return {true, true};
  const bool must_leave = std::ranges::any_of(node.spec.taints, [&](const core::Taint& taint) {
    return taint.effect == "NoExecute" && !tolerates(pods_.tolerations, taint);
  });
  return {false, !must_leave};
}

void pin_to_node(core::PodSpec& spec, const std::string& node) {
  if (!spec.affinity) spec.affinity.emplace();
  auto& nodes = spec.affinity->nodeAffinity;
  if (!nodes) nodes.emplace();
  auto& required = nodes->requiredDuringSchedulingIgnoredDuringExecution.emplace();
  auto& wanted = required.nodeSelectorTerms.emplace_back().matchFields.emplace_back();
  wanted.key = "metadata.name";
  wanted.operator_ = "In";
  wanted.values = {node};
}

std::string target_node(const core::PodSpec& spec) {
  if (!spec.nodeName.empty()) return spec.nodeName;
  if (!spec.affinity || !spec.affinity->nodeAffinity) return "";
  const auto& nodes = spec.affinity->nodeAffinity->requiredDuringSchedulingIgnoredDuringExecution;
  const auto* named = nodes ? scheduler::named_node(*nodes) : nullptr;
  return named ? *named : "";
}

}  // namespace shoal::controllers
