#include "actors/controllers/garbage_collector/garbage_item.hpp"

#include <algorithm>
#include <set>

#include "actors/api/writes/registry/write.hpp"
#include "schema/base/invariant.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t ancestors_max = 100;  // limits the search for cycles

OwnedObject observe_owners(const objects::View& view, const AnyObject& object) {
  OwnedObject owned{object, {}};
  bool waiting = false;
  for (const auto& owner : object.metadata().ownerReferences) {
    auto state = owner_state(view, *object.kind, object.metadata(), owner);
    waiting |= state == OwnerState::waiting;
    owned.owners.push_back({owner.uid, state});
  }
  if (!waiting) return owned;
  each_dependent(view, *object.kind, object.metadata(), [&](const AnyObject&) {
    owned.has_dependents = true;
    return false;
  });
  return owned;
}

// Returns the uids of the owners of an object, of their owners, and so on.
std::set<std::string> ancestors_of(const objects::View& view, const AnyObject& object) {
  std::set<std::string> uids;
  std::vector<AnyObject> open{object};
  while (!open.empty() && uids.size() < ancestors_max) {
    const AnyObject next = std::move(open.back());
    open.pop_back();
    for (const auto& reference : next.metadata().ownerReferences) {
      if (!uids.insert(reference.uid).second) continue;
      if (auto owner = find_owner(view, next.metadata(), reference)) open.push_back(owner);
    }
  }
  return uids;
}

bool blocks(const objects::View& view, const meta::ObjectMeta& dependent, const AnyObject& owner) {
  const auto& all = dependent.ownerReferences;
  return std::any_of(all.begin(), all.end(), [&](const auto& reference) {
    if (reference.uid != owner.metadata().uid || !reference.blockOwnerDeletion.value_or(false))
      return false;
    return owner.kind->namespaced ||
           names_owner(view, reference, *owner.kind, owner.metadata().name);
  });
}

}  // namespace

bool OwnedObject::needs_action() const {
  return !is_terminating(object.metadata()) &&
         std::any_of(owners.begin(), owners.end(),
                     [](const auto& owner) { return owner.state != OwnerState::solid; });
}

bool GarbageItem::waits() const {
  return waits_for_dependents(self.object.metadata());
}

bool GarbageItem::orphans() const {
  const auto& metadata = self.object.metadata();
  return is_terminating(metadata) && has_finalizer(metadata, api::finalizer_orphan);
}

bool GarbageItem::needs_action() const {
  if (orphans()) return true;
  if (waits()) return !blocked || !dependents.empty();
  return self.needs_action();
}

GarbageItem garbage_item_of(const objects::View& view, const AnyObject& object,
                            size_t dependents_max) {
  GarbageItem item;
  item.self = observe_owners(view, object);
  bool orphans = item.orphans();
  if (!orphans && !item.waits()) return item;
  const auto ancestors = ancestors_of(view, object);
  each_dependent(view, *object.kind, object.metadata(), [&](const AnyObject& dependent) {
    SHOAL_INVARIANT(
        !object.kind->namespaced || dependent.metadata().namespace_ == object.metadata().namespace_,
        "a dependent is in the namespace of its owner");
    // Objects that own each other in a cycle do not block each other: they would wait forever.
    item.blocked |=
        !ancestors.contains(dependent.metadata().uid) && blocks(view, dependent.metadata(), object);
    auto owned = observe_owners(view, dependent);
    if (!orphans && !owned.needs_action()) return true;
    item.more = item.dependents.size() >= dependents_max;
    // The owner stays anyway until the other dependents have been handled.
    if (item.more) return false;
    item.dependents.push_back(std::move(owned));
    return true;
  });
  return item;
}

}  // namespace shoal::controllers
