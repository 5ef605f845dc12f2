#include "schema/kinds/cells.hpp"
#include "schema/kinds/paths.hpp"
#include "schema/kinds/storage_migration.hpp"

namespace shoal {
namespace {

void write_migrated_resource(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& of = object.as<storagemigration::StorageVersionMigration>().spec.resource;
  out.text(of.group.empty() ? of.resource : of.resource + "." + of.group);
}

void validate_migration(const schema::Box& object, Faults& faults) {
  const auto& of = object.as<storagemigration::StorageVersionMigration>().spec.resource;
  if (!of.resource.empty())
    add_invalid(faults, "spec.resource.resource", of.resource,
                schema::check_dns1035_label(of.resource));
  if (!of.group.empty())
    add_invalid(faults, "spec.resource.group", of.group, schema::check_dns1123_subdomain(of.group));
}

void validate_migration_update(const schema::Box& next, const schema::Box& old, Faults& faults) {
  const auto& spec = next.as<storagemigration::StorageVersionMigration>().spec;
  if (spec != old.as<storagemigration::StorageVersionMigration>().spec)
    faults.push_back(schema::invalid("spec", as_json(spec), "field is immutable"));
}

void write_migration_status(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& status = object.as<storagemigration::StorageVersionMigration>().status;
  for (std::string_view type : {"Succeeded", "Failed", "Running"})
    for (const auto& condition : status.conditions)
      if (condition.type == type && condition.status == "True") return out.text(type);
  out.text("Unknown");
}

const Cell migration_cells[] = {{"Resource", write_migrated_resource},
                                {"Status", write_migration_status}};

}  // namespace

const Behaviour storagemigration::StorageVersionMigration::behaviour{
    .validate_create = validate_migration,
    .validate_update = validate_migration_update,
    .cells = migration_cells};

}  // namespace shoal
