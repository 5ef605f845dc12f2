#pragma once
// Reads the manifests of static pods from their folder.

#include <map>
#include <string>

#include "schema/base/result.hpp"

namespace shoal::agent {

inline constexpr size_t manifests_max = 256;
inline constexpr size_t manifest_bytes_max = 1 << 20;

// The content of each file, by name.
using Manifests = std::map<std::string, Result<std::string>>;
// Reads the files that end in .yaml, .yml or .json and are not hidden. A missing folder is empty.
// Blocks on the disk.
Result<Manifests> read_manifests(const std::string& folder);

}  // namespace shoal::agent
