#pragma once
// The objects in kube-system that control backups (docs/how-to/backups.md). Pure.

#include <optional>
#include <string>

#include "schema/base/result.hpp"
#include "schema/model/api/string_map.hpp"

namespace shoal::backup {

using Entries = api::StringMap<std::string>;  // the data of a Secret or ConfigMap

inline constexpr const char* objects_namespace = "kube-system";
inline constexpr const char* settings_secret = "shoal-backup";  // optional
inline constexpr const char* key_secret = "shoal-recovery-key";
inline constexpr const char* status_config_map = "shoal-backup-status";  // see report.hpp

// The entries of key_secret.
inline constexpr const char* public_key_entry = "public-key";
// The private half, in an envelope that only nodes can open. Missing if the key is the user's own.
inline constexpr const char* sealed_key_entry = "sealed-key";
// Exists if an administrator has fetched the private half.
inline constexpr const char* key_saved_entry = "saved";

// A POST of an administrator returns the private half as PEM.
inline constexpr std::string_view recovery_key_path = "/shoal/admin/recovery-key";
// Nodes write these objects as the service account of a controller with this name.
inline constexpr std::string_view writer_name = "backup";

struct Retention {
  int64_t newest = 24;
  int64_t days = 7;  // the last backup of each of this many days stays too
};

struct Bucket {
  std::string endpoint;  // https://HOST[:PORT], or http://
  std::string region;
  std::string name;
  std::string prefix;  // empty, or ends with a slash
  std::string access_key_id;
  std::string secret_access_key;  // never logged
  std::string ca_pem;             // empty: the authorities of the machine

  std::string url() const { return "s3://" + name + "/" + prefix; }
  std::string location() const { return url() + " at " + endpoint; }
};

struct Settings {
  int64_t interval_s = 3600;  // between two backups of one node; 0: only on request
  Retention retention;        // of each node, and of the bucket
  std::optional<Bucket> bucket;
};

// Accepts any entries. The error is `invalid`, names the entry, and contains no credentials.
Result<Settings> parse_settings(const Entries& entries);

// Whether backups are sealed for a key of which no copy is known to exist outside of the cluster.
bool key_is_unsaved(const Entries& key);

}  // namespace shoal::backup
