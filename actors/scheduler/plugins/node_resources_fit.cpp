// A pod's requests must fit into the allocatable resources that the node's other pods leave free.

#include "actors/scheduler/plugins/plugins.hpp"
#include "schema/model/api/quantity.hpp"

namespace shoal::scheduler {
namespace {

constexpr size_t reasons_max = 8;  // for one node; a pod can name thousands of resources

std::string amount_text(std::string_view resource, int64_t amount) {
  if (resource == "cpu") return std::to_string(amount) + "m";
  const bool is_count = resource.find('/') != resource.npos;
  return is_count ? std::to_string(amount) : api::Quantity::bytes(amount).to_string();
}

struct Fit {
  Refusal refusal;
  void ask(std::string_view name, int64_t wanted, int64_t used, int64_t allocatable) {
    // A request for nothing fits even if the node is full.
    if (wanted <= 0 || wanted <= allocatable - used) return;
    if (wanted > allocatable) refusal.resolvable = false;
    if (refusal.reasons.size() == reasons_max) return;
    refusal.reasons.push_back("Insufficient " + std::string(name));
    if (!refusal.detail.empty()) refusal.detail += "; ";
    refusal.detail += std::string(name) + ": wants " + amount_text(name, wanted) + ", " +
                      amount_text(name, used) + " of " + amount_text(name, allocatable) + " in use";
  }
};

int64_t or_zero(const int64_t* amount) {
  return amount ? *amount : 0;
}

}  // namespace

Verdict node_resources_fit(const PodClass& pod, const NodeState& node) {
  Fit fit;
  if (node.pods + 1 > node.pods_max) fit.refusal.reasons.push_back("Too many pods");
  const auto& wanted = pod.requests;
  const auto& used = node.used;
  const auto& all = node.allocatable;
  fit.ask("cpu", wanted.cpu_milli, used.cpu_milli, all.cpu_milli);
  fit.ask("memory", wanted.memory_bytes, used.memory_bytes, all.memory_bytes);
  fit.ask("ephemeral-storage", wanted.ephemeral_bytes, used.ephemeral_bytes, all.ephemeral_bytes);
  for (const auto& [name, amount] : wanted.others)
    fit.ask(name, amount, or_zero(used.others.get(name)), or_zero(all.others.get(name)));
  if (fit.refusal.reasons.empty()) return {};
  return std::move(fit.refusal);
}

int64_t AllocationScore::operator()(const PodClass& pod, const NodeState& node) const {
  int64_t sum = 0, weights = 0;
  const auto add = [&](int64_t weight, int64_t used, int64_t allocatable) {
    if (weight == 0 || allocatable <= 0) return;
    used = std::min(used, allocatable);
    sum += weight * ((most_allocated ? used : allocatable - used) * score_max / allocatable);
    weights += weight;
  };
  const auto& all = node.allocatable;
  add(cpu_weight, node.assumed.cpu_milli + pod.assumed.cpu_milli, all.cpu_milli);
  add(memory_weight, node.assumed.memory_bytes + pod.assumed.memory_bytes, all.memory_bytes);
  add(ephemeral_weight, node.used.ephemeral_bytes + pod.requests.ephemeral_bytes,
      all.ephemeral_bytes);
  // An extended resource counts only for pods that request it.
  for (const auto& [name, weight] : other_weights)
    if (const auto* wanted = pod.requests.others.get(name))
      add(weight, or_zero(node.used.others.get(name)) + *wanted, or_zero(all.others.get(name)));
  return weights ? sum / weights : 0;
}

}  // namespace shoal::scheduler
