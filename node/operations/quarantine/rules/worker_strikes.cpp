#include "node/operations/quarantine/rules/rules.hpp"

#include <algorithm>

#include "actors/cluster/rules/member.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::quarantine {
namespace {

// Only the node of a pod runs these for it.
constexpr std::string_view node_components[] = {"agent", "drivers", "node-admission"};
constexpr std::string_view known_failures[] = {"crash", "stall", "memory", "exception"};

// Reads the index, because the pod may crash whatever decodes it. Empty: there is no bound pod.
NodeName node_of_pod(const store::Snapshot& snapshot, const std::string& key) {
  const auto pod = key.starts_with("/pods/") ? snapshot.get(key) : nullptr;
  if (pod)
    for (const auto& [index, value] : pod->indexes)
      if (index == "node") return NodeName(value);
  return {};
}

}  // namespace

Result<log::Transaction> record_worker_strike(const objects::View& view,
                                              const objects::Charge& charge) {
  if (std::ranges::count(node_components, charge.component) == 0 ||
      std::ranges::count(known_failures, charge.strike.failure) == 0 ||
      node_of_pod(view.snapshot(), charge.key) != charge.strike.node)
    return Status(Code::forbidden, "a worker can quarantine only its own work on its own pods");
  const auto records = view.derived<objects::QuarantineRecords>();
  const auto stored = records->find(charge.component, charge.key);
  if (stored.covers(charge.strike)) return log::Transaction();
  if (!stored.revision && records->all.size() >= records_max)
    return Status(Code::forbidden, "the cluster has too many quarantine records");
  return stored.replace_with(with_strike(stored.record, charge.strike));
}

bool has_left_worker(const objects::View& view, const objects::QuarantineRecord& record) {
  const NodeName node = node_of_pod(view.snapshot(), record.key);
  if (node.empty() || std::ranges::count(node_components, record.component) == 0) return false;
  return std::ranges::any_of(record.strikes, [&](const objects::Strike& strike) {
    if (strike.node == node) return false;
    const auto stored = view.snapshot().get(cluster::member_key(strike.node));
    if (!stored) return true;  // an administrator may have removed a hostile worker
    const auto member = cluster::decode_member(store::body_of(*stored));
    return member.ok() && member->worker && !cluster::represents(*member, node);
  });
}

}  // namespace shoal::quarantine
