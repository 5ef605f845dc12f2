#include "actors/controllers/storage_migration/storage_migration.hpp"

#include <algorithm>

#include "actors/objects/operation.hpp"
#include "schema/kinds/kinds.hpp"

namespace shoal::controllers {
namespace {

using Definition = apiextensions::CustomResourceDefinition;
using Migration = StorageMigrationController::Primary;

// A definition may be created a little later than its migration.
constexpr Duration definition_wait_max = std::chrono::minutes(1);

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
  return conclude(migration, "Succeeded", "No object needs to be rewritten", inputs);
}

objects::Plan migrate(const Migration& migration, Definition definition, const Inputs& inputs) {
  std::vector<std::string> wanted;
  for (const auto& version : definition.spec.versions)
    if (version.storage) wanted.push_back(version.name);
  auto& stored = definition.status.storedVersions;
  if (stored.empty() || stored == wanted) return succeed(migration, inputs);
  const auto& conversion = definition.spec.conversion;
  if (conversion && conversion->strategy == "Webhook" &&
      std::ranges::count(wanted, stored.front()) == 0)
    return conclude(migration, "Failed",
                    "Objects that a webhook converts cannot be migrated. They stay in version " +
                        stored.front() + ", which must remain served.",
                    inputs);
  stored = std::move(wanted);
  auto plan = succeed(migration, inputs);
  plan.units.front().operations.push_back(objects::update_status_of(std::move(definition)));
  return plan;
}

void wake_migrations(const ObjectChange& seen, const objects::View& view,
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
  return {migration, bool(KindTable::built_in().find_stored(of.group, of.resource)),
          view.get<Definition>("", resource_of(*migration))};
}

objects::Plan StorageMigrationController::reconcile(const Observed& observed,
                                                    const Inputs& inputs) {
  if (!observed.migration) return {};
  const Migration& migration = *observed.migration;
  if (observed.is_built_in) return succeed(migration, inputs);
  if (observed.definition) return migrate(migration, *observed.definition, inputs);
  const WallTime since = inputs.times->seen("no definition for " + migration.metadata.uid);
  if (const Duration left = since + definition_wait_max - inputs.now; left > Duration::zero())
    return {.look_again = left};
  return conclude(migration, "Failed", "The resource " + resource_of(migration) + " does not exist",
                  inputs);
}

std::vector<Watch> StorageMigrationController::watches() {
  return {watch<Definition>(wake_migrations)};
}

}  // namespace shoal::controllers
