#include "actors/scheduler/early_replacements.hpp"

#include <ranges>

#include "storage/objects/pod_move.hpp"

namespace shoal::scheduler {
namespace {

// Any pod can name any uid, but only pods of the same namespace have the same owner.
std::string owner_in(const std::string& namespace_, const Uid& uid) {
  return namespace_ + "/" + uid;
}

// Returns an empty text unless the pod waits for its replacement.
std::string replacing_owner(const core::Pod* pod) {
  if (!pod || objects::move_of(*pod) != objects::Move::node_lost ||
      !pod->metadata.deletionTimestamp.is_zero())
    return {};
  for (const auto& owner : pod->metadata.ownerReferences)
    if (owner.controller.value_or(false)) return owner_in(pod->metadata.namespace_, owner.uid);
  return {};
}

}  // namespace

bool EarlyReplacements::see(const std::string& key, const core::Pod* pod) {
  const std::string owner = replacing_owner(pod);
  const auto before = lost_.extract(key);
  if (!owner.empty()) {
    lost_[key] = owner;
    ++owners_[owner].lost;
  }
  if (!before) return false;
  if (--owners_[before.mapped()].lost == 0) owners_.erase(before.mapped());
  return before.mapped() != owner;
}

void EarlyReplacements::mark(std::vector<PendingPod>& batch, const Queue& queue) {
  if (batch.empty() || owners_.empty()) return;
  for (auto& [id, owner] : owners_)
    std::erase_if(owner.replacements, [&](const auto& key) { return !queue.waiting_pod(key); });
  for (const auto& pod : batch)
    if (const auto owner = owners_.find(owner_in(pod.namespace_, pod.cls->owner));
        owner != owners_.end())
      owner->second.replacements.erase(pod_key(pod.namespace_, pod.name));
  // Replacements come last, or they would take free room for which the other pods then preempt.
  for (auto& pod : std::views::reverse(batch)) {
    const auto found = owners_.find(owner_in(pod.namespace_, pod.cls->owner));
    if (found == owners_.end() || !pod.nomination.node.empty()) continue;
    auto& [lost, replacements] = found->second;
    pod.replaces_early = replacements.size() < lost;
    if (pod.replaces_early) replacements.insert(pod_key(pod.namespace_, pod.name));
  }
}

}  // namespace shoal::scheduler
