#include "actors/controllers/garbage_collector/garbage_collector.hpp"

#include <algorithm>

#include "actors/api/writes/registry/write.hpp"
#include "actors/controllers/framework/controller.hpp"
#include "schema/base/invariant.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/kinds.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/read_check.hpp"

namespace shoal::controllers {
namespace {

using objects::Plan;
using objects::Propagation;

std::string text_of(const AnyObject& object) {
  return std::string(object.kind->singular) + " " + object.metadata().name;
}

template <class Change>
objects::Operation changed(const AnyObject& object, Change change) {
  auto next = object.box->clone();
  change(objects::metadata_of(*object.kind, next));
  return objects::update_of(*object.kind, std::move(next));
}

void drop_finalizer(const AnyObject& object, std::string_view finalizer, std::string why,
                    Plan& plan) {
  SHOAL_INVARIANT(is_terminating(object.metadata()),
                  "an object keeps its finalizers until it is deleted");
  auto operation = changed(
      object, [&](meta::ObjectMeta& metadata) { std::erase(metadata.finalizers, finalizer); });
  plan.units.push_back(objects::unit_of(std::move(operation), std::move(why)));
}

// The object has another owner, so it is kept. Removes references to owners that are gone or that
// wait for it.
void forget_owners(const OwnedObject& owned, Plan& plan) {
  auto operation = changed(owned.object, [&](meta::ObjectMeta& metadata) {
    std::erase_if(metadata.ownerReferences, [&](const auto& reference) {
      return std::any_of(owned.owners.begin(), owned.owners.end(), [&](const auto& owner) {
        return owner.uid == reference.uid && owner.state != OwnerState::solid;
      });
    });
  });
  plan.units.push_back(objects::unit_of(
      std::move(operation), text_of(owned.object) + " has other owners than those that went"));
}

Propagation propagation_for(const OwnedObject& owned, bool an_owner_waits) {
  const auto& metadata = owned.object.metadata();
  if (an_owner_waits && owned.has_dependents) return Propagation::foreground;
  if (has_finalizer(metadata, api::finalizer_orphan)) return Propagation::orphan;
  if (has_finalizer(metadata, api::finalizer_foreground)) return Propagation::foreground;
  return Propagation::background;
}

void collect(const OwnedObject& owned, Plan& plan) {
  if (!owned.needs_action()) return;
  auto any = [&](OwnerState state) {
    return std::any_of(owned.owners.begin(), owned.owners.end(),
                       [&](const auto& owner) { return owner.state == state; });
  };
  if (any(OwnerState::solid)) return forget_owners(owned, plan);
  SHOAL_INVARIANT(!owned.owners.empty() &&
                      owned.owners.size() == owned.object.metadata().ownerReferences.size(),
                  "an object is collected only after all its owners were looked up");
  bool waiting = any(OwnerState::waiting);
  auto operation = objects::remove_unchanged(*owned.object.kind, owned.object.metadata());
  operation.propagation = propagation_for(owned, waiting);
  plan.units.push_back(objects::unit_of(
      std::move(operation),
      text_of(owned.object) + (waiting ? " goes before its owner" : " has no owner left")));
}

void orphan(const GarbageItem& item, Plan& plan) {
  const auto& owner = item.self.object;
  const auto& uid = owner.metadata().uid;
  for (const auto& dependent : item.dependents) {
    auto operation = changed(dependent.object, [&](meta::ObjectMeta& metadata) {
      std::erase_if(metadata.ownerReferences, [&](const auto& r) { return r.uid == uid; });
    });
    plan.units.push_back(objects::unit_of(
        std::move(operation), text_of(dependent.object) + " outlives " + text_of(owner)));
  }
  if (item.dependents.empty())
    drop_finalizer(owner, api::finalizer_orphan, text_of(owner) + " owns nothing any more", plan);
}

void act(const GarbageItem& item, Plan& plan) {
  if (item.orphans()) return orphan(item, plan);
  if (!item.waits()) return collect(item.self, plan);
  for (const auto& dependent : item.dependents) collect(dependent, plan);
  if (item.blocked || item.more) return;
  const auto& object = item.self.object;
  drop_finalizer(object, api::finalizer_foreground, "nothing blocks " + text_of(object), plan);
}

// Limits the size of a plan. One object with many dependents may exceed the limit.
class PlanBudget {
 public:
  explicit PlanBudget(GarbageCollector::Observed& observed) : observed_(observed) {}
  // Returns false when the limit is reached.
  bool take(const objects::View& view, const AnyObject& object) {
    const objects::ReadCheck reads;
    auto item = garbage_item_of(view, object, garbage_at_once_max);
    if (!reads.ok()) {  // an owner or a dependent may exist after all
      observed_.unreadable = reads.status();
      return true;
    }
    observed_.more |= item.more;
    if (!item.needs_action()) return true;
    used_ += std::max<size_t>(item.dependents.size(), 1);
    observed_.items.push_back(std::move(item));
    return used_ < garbage_at_once_max;
  }

 private:
  GarbageCollector::Observed& observed_;
  size_t used_ = 0;
};

void sweep(const objects::View& view, const schema::Kind& kind, const std::string& namespace_,
           PlanBudget& budget, bool& more) {
  if (more) return;
  view.each(kind, namespace_, [&](const objects::BoxPtr& box) {
    more = !budget.take(view, {&kind, box});
    return !more;
  });
}

// Checks the objects that depend on this one for their existence: those in a namespace, or the
// cluster-scoped custom resources of a definition.
void sweep_content(const objects::View& view, const schema::Box& object, PlanBudget& budget,
                   bool& more) {
  const auto kinds = view.kinds();
  if (object.is<core::Namespace>()) {
    const std::string& namespace_ = object.as<core::Namespace>().metadata.name;
    for (const auto& kind : *kinds)
      if (kind.namespaced && is_stored(kind)) sweep(view, kind, namespace_, budget, more);
  } else if (object.is<apiextensions::CustomResourceDefinition>()) {
    const auto& spec = object.as<apiextensions::CustomResourceDefinition>().spec;
    const auto kind = view.find_stored_kind(spec.group, spec.names.plural);
    if (kind && !kind->namespaced) sweep(view, *kind, {}, budget, more);
  }
}

}  // namespace

std::vector<const schema::Kind*> GarbageCollector::primaries() {
  std::vector<const schema::Kind*> all;
  for (const auto& kind : kinds()) {
    if (!kind.namespaced && is_stored(kind)) all.push_back(&kind);
  }
  return all;
}

std::vector<Watch> GarbageCollector::watches() {
  return {{nullptr, enqueue_collector}};
}

GarbageCollector::Observed GarbageCollector::observe(const objects::View& view,
                                                     const ObjectName& object) {
  Observed observed;
  AnyObject found{object.kind, view.get(*object.kind, object.namespace_, object.name)};
  if (!found) return observed;
  PlanBudget budget(observed);
  bool has_budget = budget.take(view, found);
  observed.sweep =
      found.box->is<core::Namespace>() || found.box->is<apiextensions::CustomResourceDefinition>();
  const objects::ReadCheck reads;  // one damaged object must not stop the sweep of the others
  if (observed.sweep && has_budget) sweep_content(view, *found.box, budget, observed.more);
  if (!reads.ok()) observed.unreadable = reads.status();
  return observed;
}

Plan GarbageCollector::reconcile(const Observed& observed, const Inputs& inputs) {
  Plan plan;
  bool again = observed.more;
  for (const auto& item : observed.items) {
    act(item, plan);
    again |= item.orphans();
  }
  if (observed.sweep) plan.requeue_after = sweep_every;
  if (again && !plan.units.empty()) plan.requeue_after = Duration(0);
  if (!observed.unreadable.ok()) report_unreadable(observed.unreadable, plan);
  return plan;
}

}  // namespace shoal::controllers
