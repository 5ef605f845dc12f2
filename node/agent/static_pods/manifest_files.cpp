#include "node/agent/static_pods/manifest_files.hpp"

#include <filesystem>

#include "node/runtime/shim/host/files.hpp"

namespace shoal::agent {
namespace {

namespace fs = std::filesystem;

Result<std::string> read_manifest(const fs::path& path) {
  std::error_code error;
  if (!fs::is_regular_file(path, error)) return Status(Code::invalid, "it is not a regular file");
  std::string text = shim::read_file(path, manifest_bytes_max + 1);
  if (text.empty()) return Status(Code::invalid, "it is empty or cannot be read");
  if (text.size() > manifest_bytes_max) return Status(Code::too_large, "it is larger than 1 MiB");
  return text;
}

}  // namespace

Result<Manifests> read_manifests(const std::string& folder) {
  Manifests all;
  std::error_code error;
  for (fs::directory_iterator at(folder, error), end; !error && at != end; at.increment(error)) {
    const std::string name = at->path().filename(), type = at->path().extension();
    if (name.starts_with('.') || (type != ".yaml" && type != ".yml" && type != ".json")) continue;
    if (all.size() == manifests_max)
      return Status(Code::too_large,
                    "it has more than " + std::to_string(manifests_max) + " manifests");
    all.emplace(name, read_manifest(at->path()));
  }
  if (!error || error == std::errc::no_such_file_or_directory) return all;
  return Status(Code::unavailable, error.message());
}

}  // namespace shoal::agent
