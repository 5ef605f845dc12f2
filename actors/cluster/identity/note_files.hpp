#pragma once
// Small files in which shoald notes whether the node belongs to a cluster.

#include <filesystem>
#include <string>

#include "actors/net/tls/pem_file.hpp"
#include "schema/base/files.hpp"

namespace shoal::cluster {

// The file DATA-cluster, which save_cluster_note() writes (identity.hpp). Symbolic links are not
// followed, because they may lead to the disk that is lost.
inline std::string cluster_note_of(const std::string& data_dir) {
  std::error_code error;
  std::string path = std::filesystem::absolute(data_dir, error).lexically_normal();
  if (path.ends_with('/')) path.pop_back();
  return path + "-cluster";
}

// The file DATA/encrypted counts as the flag --encrypt. A restore writes it, because it deletes the
// member records that say so.
inline std::string encryption_note_of(const std::string& data_dir) {
  return data_dir + "/encrypted";
}

// The file DATA/removed tells `shoal reset` that the cluster no longer needs this node. shoald
// deletes it at each start, because the node may have been recovered since.
inline std::string removal_note_of(const std::string& data_dir) {
  return data_dir + "/removed";
}

// Errors are ignored. Without the file, `shoal reset` still works, but needs --yes.
inline void save_removal_note(const std::string& data_dir, const Status& why) {
  (void)write_private_file(removal_note_of(data_dir), why.message() + "\n");
}

}  // namespace shoal::cluster
