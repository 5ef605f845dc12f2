#include "actors/controllers/garbage_collector/situation.hpp"

#include <algorithm>
#include <set>

#include "actors/api/writes/registry/write.hpp"

namespace shoal::controllers {
namespace {

constexpr size_t ancestors_max = 100;  // limits the search for cycles

Judged judge(const objects::View& view, const AnyObject& object) {
  Judged judged{object, {}};
  bool waiting = false;
  for (const auto& owner : object.metadata().ownerReferences) {
    auto state = owner_state(view, *object.kind, object.metadata(), owner);
    waiting |= state == OwnerState::waiting;
    judged.owners.push_back({owner.uid, state});
  }
  if (!waiting) return judged;
  each_dependent(view, *object.kind, object.metadata(), [&](const AnyObject&) {
    judged.has_dependents = true;
    return false;
  });
  return judged;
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

bool Judged::needs_action() const {
  return !is_terminating(object.metadata()) &&
         std::any_of(owners.begin(), owners.end(),
                     [](const auto& owner) { return owner.state != OwnerState::solid; });
}

bool Situation::waits() const {
  return waits_for_dependents(self.object.metadata());
}

bool Situation::orphans() const {
  const auto& metadata = self.object.metadata();
  return is_terminating(metadata) && has_finalizer(metadata, api::finalizer_orphan);
}

bool Situation::needs_action() const {
  if (orphans()) return true;
  if (waits()) return !blocked || !dependents.empty();
  return self.needs_action();
}

Situation situation_of(const objects::View& view, const AnyObject& object, size_t dependents_max) {
  Situation situation;
  situation.self = judge(view, object);
  bool orphans = situation.orphans();
  if (!orphans && !situation.waits()) return situation;
  const auto ancestors = ancestors_of(view, object);
  each_dependent(view, *object.kind, object.metadata(), [&](const AnyObject& dependent) {
    // Objects that own each other in a cycle do not block each other: they would wait forever.
    situation.blocked |=
        !ancestors.contains(dependent.metadata().uid) && blocks(view, dependent.metadata(), object);
    auto judged = judge(view, dependent);
    if (!orphans && !judged.needs_action()) return true;
    situation.more = situation.dependents.size() >= dependents_max;
    // The owner stays anyway until the other dependents have been handled.
    if (situation.more) return false;
    situation.dependents.push_back(std::move(judged));
    return true;
  });
  return situation;
}

}  // namespace shoal::controllers
