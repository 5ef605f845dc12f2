#pragma once
// StorageMigrationController carries out StorageVersionMigrations. It writes custom resources that
// are stored in an earlier version again, and then removes the earlier versions from
// status.storedVersions. Built-in kinds have only one stored form, so there is nothing to do. Pure.

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/storage/storage_migration.hpp"

namespace shoal::controllers {

struct StorageMigrationController {
  static constexpr std::string_view name = "storage-version-migrator";
  using Primary = storagemigration::StorageVersionMigration;
  struct Observed {
    objects::Typed<Primary> migration;  // null if it has a result
    bool is_built_in = false;
    objects::Typed<apiextensions::CustomResourceDefinition> definition;
    schema::KindPtr kind;               // null if no version is served
    std::vector<std::string> outdated;  // keys of some objects in earlier versions
  };

  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
