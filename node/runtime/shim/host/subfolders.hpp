#pragma once
// Lists the folders in a folder. It is separate from files.hpp, because the shim does not need it.

#include <filesystem>
#include <string>
#include <vector>

namespace shoal::shim {

// Returns their names in no particular order. A folder that cannot be read has none.
inline std::vector<std::string> subfolders(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code error, ignored;
  for (std::filesystem::directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    if (at->is_directory(ignored)) names.push_back(at->path().filename());
  return names;
}

}  // namespace shoal::shim
