#include "actors/scheduler/model/storage.hpp"

#include "actors/api/writes/obstacles/claim_rules.hpp"
#include "schema/kinds/core/persistent_volume.hpp"

namespace shoal::scheduler {
namespace {

template <class Named>
std::string key_of(const Named& claim) {
  return claim.namespace_ + "/" + claim.name;
}

}  // namespace

void Storage::put_volume(const std::string& name,
                         std::shared_ptr<const core::PersistentVolume> next) {
  unclaimed_.erase(name);
  if (const auto* old = volume(name); old && old->spec.claimRef)
    claimed_.erase({key_of(*old->spec.claimRef), name});
  if (next && next->spec.claimRef)
    claimed_.emplace(key_of(*next->spec.claimRef), name);
  else if (next)
    unclaimed_.insert(name);
  volumes_.put(name, std::move(next));
}

const storage::StorageClass* Storage::class_of(const core::PersistentVolumeClaim& claim) const {
  return classes.find(api::storage_class_of(claim));
}

const core::PersistentVolume* Storage::reserved_for(
    const core::PersistentVolumeClaim& claim) const {
  const auto key = key_of(claim.metadata);
  if (const auto found = assumed_.find(key); found != assumed_.end())
    return volume(found->second.volume);
  for (auto at = claimed_.lower_bound({key, ""}); at != claimed_.end() && at->first == key; ++at) {
    const auto* reserved = volume(at->second);
    const auto& uid = reserved->spec.claimRef->uid;
    if (uid.empty() || uid == claim.metadata.uid) return reserved;
  }
  return nullptr;
}

const NodeName* Storage::selected_node(const core::PersistentVolumeClaim& claim) const {
  const auto found = assumed_.find(key_of(claim.metadata));
  if (found != assumed_.end() && found->second.volume.empty()) return &found->second.node;
  return claim.metadata.annotations.get(selected_node_annotation);
}

void Storage::assume(const std::string& namespace_, const VolumeChoice& choice,
                     const NodeName& node) {
  assumed_[namespace_ + "/" + choice.claim] = {choice.volume, node};
  unclaimed_.erase(choice.volume);
}

void Storage::forget_assumed() {
  for (const auto& [claim, choice] : assumed_)
    if (const auto* chosen = volume(choice.volume); chosen && !chosen->spec.claimRef)
      unclaimed_.insert(choice.volume);
  assumed_.clear();
}

}  // namespace shoal::scheduler
