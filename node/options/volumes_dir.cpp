#include "node/options/flags.hpp"

#include <filesystem>

namespace shoal::options {
namespace {

// An absolute path without dots, links or a slash at the end.
std::string plain_path(const std::string& path) {
  std::error_code error;
  const auto absolute = std::filesystem::absolute(path, error);
  const auto resolved = std::filesystem::weakly_canonical(absolute, error);
  std::string plain = error ? absolute.lexically_normal() : resolved;
  if (plain.size() > 1 && plain.ends_with('/')) plain.pop_back();
  return plain;
}

}  // namespace

// Nodes on one machine have different data directories, so they never share this folder.
std::string Options::volumes_path() const {
  return volumes_dir.empty() ? plain_path(data_dir) + "-volumes" : volumes_dir;
}

bool has_volumes_in_data_dir(const Options& options) {
  return (plain_path(options.volumes_path()) + "/").starts_with(plain_path(options.data_dir) + "/");
}

}  // namespace shoal::options
