#include "actors/controllers/storage_migration/storage_migration.hpp"

#include <algorithm>

#include "schema/base/random.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/versions.hpp"

namespace shoal::controllers {
namespace {

using Definition = apiextensions::CustomResourceDefinition;
using Migration = StorageMigrationController::Primary;

// A definition may be created a little later than its migration.
constexpr Duration definition_wait_max = std::chrono::minutes(1);
constexpr size_t rewrites_at_once_max = 250;
constexpr size_t outdated_keys_max = 100'000;

std::string resource_of(const Migration& migration) {
  const auto& of = migration.spec.resource;
  return of.group.empty() ? of.resource : of.resource + "." + of.group;
}

bool has_result(const Migration& migration) {
  return std::ranges::any_of(migration.status.conditions, [](const auto& one) {
    return (one.type == "Succeeded" || one.type == "Failed") && one.status == "True";
  });
}

objects::Plan conclude(Migration migration, const std::string& type, std::string message,
                       const Inputs& inputs) {
  auto& conditions = migration.status.conditions;
  std::erase_if(conditions, [&](const auto& one) { return one.type == type; });
  auto& condition = conditions.emplace_back();
  condition.type = type;
  condition.status = "True";
  condition.reason = "StorageVersionMigration" + type;
  condition.message = std::move(message);
  condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(inputs.now));
  objects::Plan plan;
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(migration)), "report the result"));
  return plan;
}

objects::Plan succeed(const Migration& migration, const Inputs& inputs) {
  return conclude(migration, "Succeeded", "All objects are in the storage version", inputs);
}

std::string storage_version_of(const Definition& definition) {
  for (const auto& version : definition.spec.versions)
    if (version.storage) return version.name;
  return {};
}

std::vector<std::string> outdated_objects(const objects::View& view, const Definition& definition) {
  const auto wanted = storage_version_of(definition);
  std::vector<std::string> keys;
  view.snapshot().scan(definition.spec.group + "/" + definition.spec.names.plural + "/", {},
                       [&](const store::ObjectPtr& object) {
                         if (objects::stored_version(object->indexes) != wanted)
                           keys.push_back(object->key);
                         return keys.size() < outdated_keys_max;
                       });
  return keys;
}

objects::Plan rewrite(const StorageMigrationController::Observed& observed, const Inputs& inputs) {
  objects::Plan plan{.requeue_after = Duration(0)};
  // Objects that cannot be converted must not keep the others from their turn.
  const size_t count = observed.outdated.size();
  const bool skips = count > rewrites_at_once_max && inputs.last.refused > 0;
  const size_t first = skips ? Random(uint64_t(to_unix_ns(inputs.now))).next() % count : 0;
  for (size_t i = 0; i < std::min(count, rewrites_at_once_max); ++i) {
    const std::string& key = observed.outdated[(first + i) % count];
    const auto parts = objects::split_key(key);
    // An update without an object stores it again.
    plan.units.push_back(objects::unit_of({.verb = objects::Operation::Verb::update,
                                           .kind = observed.kind,
                                           .namespace_ = std::string(parts.namespace_),
                                           .name = std::string(parts.name)},
                                          "migrate " + key));
  }
  if (inputs.last.reasons.empty()) return plan;
  plan.reports.push_back({true, "MigrationDelayed", inputs.last.reasons.front().status.message()});
  plan.requeue_after = std::chrono::seconds(1);
  return plan;
}

objects::Plan migrate(const StorageMigrationController::Observed& observed, const Inputs& inputs) {
  if (!observed.outdated.empty() && observed.kind) return rewrite(observed, inputs);
  if (!observed.outdated.empty())
    return conclude(*observed.migration, "Failed", "No version of the resource is served", inputs);
  auto plan = succeed(*observed.migration, inputs);
  Definition definition = *observed.definition;
  const std::vector wanted{storage_version_of(definition)};
  auto& stored = definition.status.storedVersions;
  if (stored.empty() || stored == wanted) return plan;
  stored = wanted;
  plan.units.front().operations.push_back(objects::update_status_of(std::move(definition)));
  return plan;
}

void enqueue_migrations(const ObjectChange& seen, const objects::View& view,
                        std::vector<ObjectName>& out) {
  for (const auto& one : view.list<Migration>(""))
    if (resource_of(*one) == seen.metadata().name)
      out.push_back({&objects::View::kind_of<Migration>(), "", one->metadata.name});
}

}  // namespace

StorageMigrationController::Observed StorageMigrationController::observe(const objects::View& view,
                                                                         const ObjectName& object) {
  const auto migration = view.get<Migration>("", object.name);
  if (!migration || has_result(*migration)) return {};
  const auto& of = migration->spec.resource;
  Observed observed{migration, bool(KindTable::built_in().find_stored(of.group, of.resource)),
                    view.get<Definition>("", resource_of(*migration))};
  if (!observed.definition) return observed;
  observed.kind = view.find_stored_kind(of.group, of.resource);
  observed.outdated = outdated_objects(view, *observed.definition);
  return observed;
}

objects::Plan StorageMigrationController::reconcile(const Observed& observed,
                                                    const Inputs& inputs) {
  if (!observed.migration) return {};
  const Migration& migration = *observed.migration;
  if (observed.is_built_in) return succeed(migration, inputs);
  if (observed.definition) return migrate(observed, inputs);
  const WallTime since = inputs.times->seen("no definition for " + migration.metadata.uid);
  if (const Duration left = since + definition_wait_max - inputs.now; left > Duration::zero())
    return {.requeue_after = left};
  return conclude(migration, "Failed", "The resource " + resource_of(migration) + " does not exist",
                  inputs);
}

std::vector<Watch> StorageMigrationController::watches() {
  return {watch<Definition>(enqueue_migrations)};
}

}  // namespace shoal::controllers
