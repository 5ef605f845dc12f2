#pragma once
// StorageMigrationController gives each StorageVersionMigration a result. It rewrites no objects,
// because their stored form does not depend on the version of the API. The exception are custom
// resources that a webhook converts: they stay in their first version, so their migration fails.
// For other custom resources, it removes the old versions from status.storedVersions. Pure.

#include "actors/controllers/controller.hpp"
#include "schema/kinds/apiextensions.hpp"
#include "schema/kinds/storage_migration.hpp"

namespace shoal::controllers {

struct StorageMigrationController {
  static constexpr std::string_view name = "storage-version-migrator";
  using Primary = storagemigration::StorageVersionMigration;
  struct Observed {
    objects::Typed<Primary> migration;  // null if it has a result
    bool is_built_in = false;
    objects::Typed<apiextensions::CustomResourceDefinition> definition;
  };

  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
