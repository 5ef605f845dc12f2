#pragma once
// Reads the objects that control backups from a view. For this folder and those below it.

#include "actors/cluster/backup/rules/settings.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/view.hpp"

namespace shoal::backup {

// Each object is null if it does not exist.
struct StoredObjects {
  explicit StoredObjects(const objects::View& view)
      : settings(view.get<core::Secret>(objects_namespace, settings_secret)),
        key(view.get<core::Secret>(objects_namespace, key_secret)),
        status(view.get<core::ConfigMap>(objects_namespace, status_config_map)) {}

  Entries settings_entries() const { return settings ? settings->data : Entries(); }
  Entries status_entries() const { return status ? status->data : Entries(); }

  objects::Typed<core::Secret> settings;   // the schedule, the retention and the bucket
  objects::Typed<core::Secret> key;        // the recovery key
  objects::Typed<core::ConfigMap> status;  // the reports of the nodes, and the last request
};

// Unreadable settings are an error and not the defaults, whose retention could delete backups.
inline Result<Settings> read_backup_settings(const objects::View& view) {
  const objects::ReadCheck reads;
  const auto secret = view.get<core::Secret>(objects_namespace, settings_secret);
  SHOAL_TRY(reads.status());
  return parse_settings(secret ? secret->data : Entries());
}

}  // namespace shoal::backup
