#pragma once
// GarbageCollector deletes objects whose owners are all gone. It also carries out two ways of
// deleting an owner: foreground deletion (dependents are deleted first, and the owner waits for
// those that block it) and orphaning (the owner is removed from the ownerReferences of its
// dependents).
//
// It reconciles single objects of any kind after a change that requires an action: an owner was
// deleted, an object was created whose owner is already gone, or a dependent of a waiting owner was
// deleted. In addition it sweeps each namespace, checking all objects in it, when its shard starts,
// when the namespace changes, and every `sweep_every`. Cluster-scoped custom resources are swept
// with their definition. This finds what was missed while no node ran the collector. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "actors/controllers/garbage_collector/garbage_item.hpp"

namespace shoal::controllers {

// One plan writes about this many objects.
inline constexpr size_t garbage_at_once_max = 128;
inline constexpr Duration sweep_every = std::chrono::minutes(10);

struct GarbageCollector {
  static constexpr std::string_view name = "garbage-collector";
  struct Observed {
    std::vector<GarbageItem> items;  // only those that require an action
    bool sweep = false;
    bool more = false;  // there is more to do than fits into one plan
    Status unreadable;  // why some objects were skipped
  };
  // Cluster-scoped kinds. Namespaced objects are found by sweeps of their namespace, and by
  // changes.
  static std::vector<const schema::Kind*> primaries();
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// enqueue.cpp: adds to `out` the objects that the garbage collector must reconcile because of a
// change. Objects that need no action are not added, so a change to an object with a healthy owner
// costs only a lookup.
void enqueue_collector(const ObjectChange& seen, const objects::View& view,
                       std::vector<ObjectName>& out);

}  // namespace shoal::controllers
