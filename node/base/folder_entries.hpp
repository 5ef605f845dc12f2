#pragma once
// Lists a folder without exceptions. It blocks. Thread safe.

#include <filesystem>
#include <vector>

namespace shoal::node {

// Returns the paths in no particular order. A folder that cannot be read has no entries, and the
// list ends early if the folder disappears, as those in /proc do.
inline std::vector<std::filesystem::path> entries_of(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> entries;
  std::error_code error;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    entries.push_back(at->path());
  return entries;
}

}  // namespace shoal::node
