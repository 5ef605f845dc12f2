#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/storage/storage_migration.hpp"

namespace shoal {
namespace {

void write_migrated_resource(const schema::Box& object, const AgeFormatter& ages,
                             json::Writer& out) {
  const auto& of = object.as<storagemigration::StorageVersionMigration>().spec.resource;
  out.text(of.group.empty() ? of.resource : of.resource + "." + of.group);
}

void validate_migration(const schema::Box& object, FieldErrors& errors) {
  const auto& of = object.as<storagemigration::StorageVersionMigration>().spec.resource;
  if (of.resource.empty())
    errors.push_back(schema::required("spec.resource.resource", "resource is required to be set"));
  else
    add_invalid(errors, "spec.resource.resource", of.resource,
                schema::check_dns1035_label(of.resource));
  if (!of.group.empty())
    add_invalid(errors, "spec.resource.group", of.group, schema::check_dns1123_subdomain(of.group));
}

void validate_migration_update(const schema::Box& next, const schema::Box& old,
                               FieldErrors& errors) {
  validate_migration(next, errors);
  const auto& spec = next.as<storagemigration::StorageVersionMigration>().spec;
  if (spec != old.as<storagemigration::StorageVersionMigration>().spec)
    errors.push_back(schema::invalid("spec", as_json(spec), "field is immutable"));
}

bool migration_has(const storagemigration::StorageVersionMigrationStatus& status,
                   std::string_view type) {
  const auto found = std::ranges::find(status.conditions, type, &meta::Condition::type);
  return found != status.conditions.end() && found->status == "True";
}

// A migration starts at one version and ends once.
void validate_migration_status(const schema::Box& next, const schema::Box& old,
                               FieldErrors& errors) {
  const auto& status = next.as<storagemigration::StorageVersionMigration>().status;
  const auto& before = old.as<storagemigration::StorageVersionMigration>().status;
  const std::string& version = status.resourceVersion;
  if (version.starts_with('0') || version.find_first_not_of("0123456789") != version.npos)
    add_invalid(errors, "status.resourceVersion", version,
                {"resource version is not well formed: " + version});
  validate_conditions(status.conditions, "status.conditions", errors);
  if (!before.resourceVersion.empty() && version != before.resourceVersion)
    add_invalid(errors, "status.resourceVersion", version, {"field is immutable"});
  const auto refuse_if = [&](bool wrong, const char* why) {
    if (wrong) errors.push_back(schema::invalid("status.conditions", "", why));
  };
  const bool succeeded = migration_has(status, "Succeeded"),
             failed = migration_has(status, "Failed");
  refuse_if(succeeded && failed,
            "Both success and failed conditions cannot be true at the same time");
  refuse_if(migration_has(before, "Succeeded") && !succeeded,
            "Success condition cannot be set to false once it is true");
  refuse_if(migration_has(before, "Failed") && !failed,
            "Failed condition cannot be set to false once it is true");
}

void write_migration_status(const schema::Box& object, const AgeFormatter& ages,
                            json::Writer& out) {
  const auto& status = object.as<storagemigration::StorageVersionMigration>().status;
  for (std::string_view type : {"Succeeded", "Failed", "Running"})
    if (migration_has(status, type)) return out.text(type);
  out.text("Unknown");
}

const Cell migration_cells[] = {{"Resource", write_migrated_resource},
                                {"Status", write_migration_status}};

}  // namespace

const Behaviour storagemigration::StorageVersionMigration::behaviour{
    .validate_create = validate_migration,
    .validate_update = validate_migration_update,
    .validate_status = validate_migration_status,
    .cells = migration_cells};

}  // namespace shoal
