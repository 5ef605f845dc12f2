#include "actors/controllers/garbage_collector/dependents.hpp"

#include <algorithm>

#include "actors/api/writes/registry/write.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"

namespace shoal::controllers {

bool has_finalizer(const meta::ObjectMeta& metadata, std::string_view finalizer) {
  const auto& all = metadata.finalizers;
  return std::find(all.begin(), all.end(), finalizer) != all.end();
}

bool waits_for_dependents(const meta::ObjectMeta& metadata) {
  return is_terminating(metadata) && has_finalizer(metadata, api::finalizer_foreground);
}

OwnerState owner_state(const objects::View& view, const schema::Kind& kind,
                       const meta::ObjectMeta& dependent, const meta::OwnerReference& owner) {
  const auto owner_kind = kind_of_owner(view, owner);
  if (!owner_kind || (owner_kind->namespaced && !kind.namespaced)) return OwnerState::solid;
  auto stored = view.snapshot().get(objects::key_of(*owner_kind, dependent.namespace_, owner.name));
  if (!stored || stored->uid != owner.uid) return OwnerState::absent;
  auto box = view.get(*owner_kind, dependent.namespace_, owner.name);
  // It cannot be decoded, so nothing may be deleted because of it.
  if (!box) return OwnerState::solid;
  return waits_for_dependents(objects::metadata_of(*owner_kind, *box)) ? OwnerState::waiting
                                                                       : OwnerState::solid;
}

bool is_abandoned(const objects::View& view, const schema::Kind& kind,
                  const meta::ObjectMeta& metadata) {
  const auto& owners = metadata.ownerReferences;
  return !owners.empty() && std::none_of(owners.begin(), owners.end(), [&](const auto& owner) {
    return owner_state(view, kind, metadata, owner) == OwnerState::solid;
  });
}

void each_dependent(const objects::View& view, const schema::Kind& kind,
                    const meta::ObjectMeta& owner,
                    const std::function<bool(const AnyObject&)>& visit) {
  const std::string namespace_ = kind.namespaced ? owner.namespace_ : "";
  view.snapshot().dependents(namespace_, owner.uid, [&](const store::ObjectPtr& stored) {
    auto parts = objects::split_key(stored->key);
    AnyObject object{view.find_stored_kind(parts.group, parts.plural), nullptr};
    if (!object.kind) return true;
    object.box = view.get(*object.kind, parts.namespace_, parts.name);
    return !object || visit(object);
  });
}

}  // namespace shoal::controllers
