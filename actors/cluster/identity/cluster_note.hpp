#pragma once
// The file DATA-cluster, which save_cluster_note() writes (identity.hpp).

#include <filesystem>
#include <string>

namespace shoal::cluster {

// Symbolic links are not followed, because they may lead to the disk that is lost.
inline std::string cluster_note_of(const std::string& data_dir) {
  std::error_code error;
  std::string path = std::filesystem::absolute(data_dir, error).lexically_normal();
  if (path.ends_with('/')) path.pop_back();
  return path + "-cluster";
}

}  // namespace shoal::cluster
