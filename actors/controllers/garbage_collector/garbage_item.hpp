#pragma once
// The garbage collector's input for one object: the state of its owners and, if it waits for its
// dependents, the dependents. garbage_item_of() reads this from a view; the rest works on these
// values. Pure.

#include <string>
#include <vector>

#include "actors/controllers/garbage_collector/dependents.hpp"

namespace shoal::controllers {

struct ObservedOwner {
  std::string uid;
  OwnerState state = OwnerState::solid;
};

struct OwnedObject {
  AnyObject object;
  std::vector<ObservedOwner> owners;
  bool has_dependents = false;  // only looked up if an owner waits

  // The object is not being deleted, and at least one of its owners is gone or waits for it.
  bool needs_action() const;
};

struct GarbageItem {
  OwnedObject self;
  // Filled if the object is being deleted in the foreground or orphans its dependents: the
  // dependents that have to be changed.
  std::vector<OwnedObject> dependents;
  // A dependent that blocks the deletion of this object still exists.
  bool blocked = false;
  bool more = false;  // there are more dependents than `dependents_max`

  bool waits() const;    // it is being deleted in the foreground
  bool orphans() const;  // it is being deleted, and its dependents are to be kept
  bool needs_action() const;
};

// Collects at most `dependents_max` dependents.
GarbageItem garbage_item_of(const objects::View& view, const AnyObject& object,
                            size_t dependents_max);

}  // namespace shoal::controllers
