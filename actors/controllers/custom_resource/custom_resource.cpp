#include "actors/controllers/custom_resource/custom_resource.hpp"

#include <algorithm>
#include <set>

#include "actors/controllers/framework/ownership.hpp"
#include "schema/kinds/apiextensions/custom_definition.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/external/reviews.hpp"
#include "schema/kinds/storage/storage_migration.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using apiextensions::CustomResourceDefinition;
using Condition = apiextensions::CustomResourceDefinitionCondition;

// A definition without conditions has not been reconciled yet. If it is older, its names take
// precedence.
bool takes_precedence(const objects::Typed<CustomResourceDefinition>& other,
                      const objects::Typed<CustomResourceDefinition>& self) {
  if (find_condition(other->status, "NamesAccepted")) return false;
  return std::tie(other->metadata.creationTimestamp, other->metadata.uid) <
         std::tie(self->metadata.creationTimestamp, self->metadata.uid);
}

void add_names(const apiextensions::CustomResourceDefinitionNames& names, NamesInUse& in_use) {
  in_use.resources.push_back(names.plural);
  in_use.resources.push_back(names.singular);
  in_use.resources.insert(in_use.resources.end(), names.shortNames.begin(), names.shortNames.end());
  in_use.kinds.push_back(names.kind);
  in_use.kinds.push_back(names.listKind);
}

NamesInUse names_in_use(const objects::View& view,
                        const objects::Typed<CustomResourceDefinition>& self) {
  NamesInUse in_use;
  for (const auto& other : view.list<CustomResourceDefinition>("")) {
    if (other->metadata.uid == self->metadata.uid || other->spec.group != self->spec.group)
      continue;
    add_names(other->status.acceptedNames, in_use);
    if (takes_precedence(other, self)) add_names(other->spec.names, in_use);
  }
  return in_use;
}

// Returns whether the condition changed. An unchanged status keeps its transition time.
bool set_condition(CustomResourceDefinition& definition, const Inputs& inputs, Condition made) {
  auto& all = definition.status.conditions;
  auto found = std::ranges::find(all, made.type, &Condition::type);
  if (found != all.end() && found->status == made.status && found->reason == made.reason &&
      found->message == made.message)
    return false;
  const bool turned = found == all.end() || found->status != made.status;
  made.lastTransitionTime =
      turned ? api::Time::from_unix_ns(to_unix_ns(inputs.now)) : found->lastTransitionTime;
  if (found == all.end())
    all.push_back(std::move(made));
  else
    *found = std::move(made);
  return true;
}

Condition condition(std::string type, bool status, std::string reason, std::string message) {
  Condition made;
  made.type = std::move(type);
  made.status = status ? "True" : "False";
  made.reason = std::move(reason);
  made.message = std::move(message);
  return made;
}

void establish(const CustomResourceController::Observed& observed, const Inputs& inputs,
               objects::Plan& plan) {
  CustomResourceDefinition next = *observed.definition;
  const NamesDecision names = decide_names(next, observed.in_use);
  bool changed = !(next.status.acceptedNames == names.accepted);
  next.status.acceptedNames = names.accepted;
  const bool accepted = names.all_accepted();
  changed |=
      set_condition(next, inputs,
                    accepted ? condition("NamesAccepted", true, "NoConflicts", "no conflicts found")
                             : condition("NamesAccepted", false, names.reason, names.message));
  // Once established, a kind stays available even if later names are not accepted.
  const Condition* established = find_condition(next.status, "Established");
  if (!established || established->status != "True")
    changed |= set_condition(
        next, inputs,
        accepted ? condition("Established", true, "InitialNamesAccepted",
                             "the initial names have been accepted")
                 : condition("Established", false, "NotAccepted", "not all names are accepted"));
  if (!changed) return;
  const std::string why = (accepted ? "serve " : "names are in use: ") + next.metadata.name;
  plan.units.push_back(objects::unit_of(objects::update_status_of(std::move(next)), why));
}

// A migration runs once, so each generation of the definition has its own.
storagemigration::StorageVersionMigration migration_of(const CustomResourceDefinition& definition) {
  const auto& owner = definition.metadata;
  storagemigration::StorageVersionMigration migration;
  migration.metadata.name = definition.spec.names.plural + "-" + owner.uid.substr(0, 8) + "-" +
                            std::to_string(owner.generation);
  migration.metadata.ownerReferences.push_back(
      controller_reference(objects::View::kind_of<CustomResourceDefinition>(), owner));
  migration.spec.resource.group = definition.spec.group;
  migration.spec.resource.resource = definition.spec.names.plural;
  return migration;
}

bool lacks_migration(const objects::View& view, const CustomResourceDefinition& definition) {
  const auto& conversion = definition.spec.conversion;
  return definition.status.storedVersions.size() > 1 && conversion && conversion->webhook &&
         conversion->webhook->clientConfig &&
         external::is_review_url(conversion->webhook->clientConfig->url.value_or("")) &&
         !view.get<storagemigration::StorageVersionMigration>(
             "", migration_of(definition).metadata.name);
}

// The definition needs another migration if this one was deleted before it had finished.
void enqueue_migrated(const ObjectChange& seen, const objects::View&,
                      std::vector<ObjectName>& out) {
  if (const auto* owner = controller_of(seen.metadata()); owner && !seen.after)
    out.push_back({&objects::View::kind_of<CustomResourceDefinition>(), "", owner->name});
}

// The index has the uids of owners, but not their kinds. So this decodes one dependent of each
// owner, and all dependents of owners that are of the kind.
GarbageCollector::Observed garbage_of(const objects::View& view, const schema::Kind& kind) {
  GarbageCollector::Observed garbage;
  std::set<std::string> other_owners;
  const auto may_be_of_kind = [&](const auto& index) {
    return index.index == store::owner_index && !other_owners.contains(index.value);
  };
  view.snapshot().scan("", "", [&](const store::ObjectPtr& stored) {
    if (std::ranges::none_of(stored->indexes, may_be_of_kind)) return true;
    const auto key = objects::split_key(stored->key);
    AnyObject object{view.find_stored_kind(key.group, key.plural), nullptr};
    if (object.kind) object.box = view.get(*object.kind, key.namespace_, key.name);
    if (!object) return true;
    bool is_dependent = false;
    for (const auto& owner : object.metadata().ownerReferences) {
      if (owner.kind == kind.kind && owner.apiVersion.starts_with(std::string(kind.group) + "/"))
        is_dependent = true;
      else
        other_owners.insert(store::owner_key(owner.uid, key.namespace_).value);
    }
    if (!is_dependent) return true;
    GarbageItem item = garbage_item_of(view, object, 1);
    if (item.self.needs_action()) garbage.items.push_back(std::move(item));
    return garbage.items.size() < garbage_at_once_max;
  });
  return garbage;
}

void remove_instances(const CustomResourceController::Observed& observed, const Inputs& inputs,
                      objects::Plan& plan) {
  const auto& definition = *observed.definition;
  const auto& finalizers = definition.metadata.finalizers;
  if (std::ranges::find(finalizers, definition_finalizer) == finalizers.end()) return;
  for (const auto& box : observed.to_delete)
    plan.units.push_back(objects::unit_of(
        objects::remove_of(*observed.kind, objects::metadata_of(*observed.kind, *box)),
        "the definition " + definition.metadata.name + " is being deleted"));
  if (observed.remain) {
    plan.requeue_after = observed.to_delete.empty() ? instances_check_every : Duration(0);
    return;
  }
  if (!observed.garbage.items.empty()) {
    plan = GarbageCollector::reconcile(observed.garbage, inputs);
    plan.requeue_after = instances_check_every;
    return;
  }
  CustomResourceDefinition next = definition;
  std::erase(next.metadata.finalizers, definition_finalizer);
  plan.units.push_back(objects::unit_of(objects::update_of(std::move(next)),
                                        "no " + definition.spec.names.plural + " are left"));
}

// Definitions whose names were refused may be accepted when another one disappears or gives up its
// names.
void enqueue_refused(const ObjectChange& seen, const objects::View& view,
                     std::vector<ObjectName>& out) {
  const auto& changed = (seen.after ? seen.after : seen.before)->as<CustomResourceDefinition>();
  for (const auto& other : view.list<CustomResourceDefinition>("")) {
    const Condition* accepted = find_condition(other->status, "NamesAccepted");
    if (other->spec.group == changed.spec.group && (!accepted || accepted->status != "True"))
      out.push_back({seen.kind, "", other->metadata.name});
  }
}

}  // namespace

std::vector<const schema::Kind*> CustomResourceController::primaries() {
  return {&objects::View::kind_of<CustomResourceDefinition>(),
          &objects::View::kind_of<apiregistration::APIService>()};
}

std::vector<Watch> CustomResourceController::watches() {
  return {watch<CustomResourceDefinition>(enqueue_refused),
          watch<CustomResourceDefinition>(enqueue_api_services),
          watch<storagemigration::StorageVersionMigration>(enqueue_migrated)};
}

CustomResourceController::Observed CustomResourceController::observe(const objects::View& view,
                                                                     const ObjectName& object) {
  Observed observed;
  observed.api_services = observe_api_services(view, object);
  if (object.kind.get() != &objects::View::kind_of<CustomResourceDefinition>()) return observed;
  observed.definition = view.get<CustomResourceDefinition>("", object.name);
  if (!observed.definition) return observed;
  const auto& definition = *observed.definition;
  if (definition.metadata.deletionTimestamp.is_zero()) {
    observed.in_use = names_in_use(view, observed.definition);
    observed.lacks_migration = lacks_migration(view, definition);
    return observed;
  }
  observed.kind = view.find_stored_kind(definition.spec.group, definition.spec.names.plural);
  if (!observed.kind) return observed;
  view.each(*observed.kind, "", [&](const objects::BoxPtr& box) {
    observed.remain = true;
    if (objects::metadata_of(*observed.kind, *box).deletionTimestamp.is_zero())
      observed.to_delete.push_back(box);
    return observed.to_delete.size() < instances_at_once_max;
  });
  if (!observed.remain) observed.garbage = garbage_of(view, *observed.kind);
  return observed;
}

objects::Plan CustomResourceController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan;
  if (observed.definition && !observed.definition->metadata.deletionTimestamp.is_zero()) {
    remove_instances(observed, inputs, plan);
    return plan;
  }
  plan_api_services(observed.api_services, plan);
  if (observed.definition) establish(observed, inputs, plan);
  if (observed.lacks_migration)
    plan.units.push_back(objects::unit_of(objects::create_of(migration_of(*observed.definition)),
                                          "the storage version has changed"));
  return plan;
}

}  // namespace shoal::controllers
