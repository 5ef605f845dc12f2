#pragma once
// The files of a new controller. Each template is a working controller named website; its names
// are replaced. Pure.

#include <cstdint>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::project {

struct NewController {
  std::string name;      // static-site
  std::string language;  // cpp or python
  std::string group;     // of its kind
  uint64_t random = 0;   // for the id of its schema
};

struct ProjectFile {
  std::string name;
  std::string text;
};

// The error is bad_request, and says which choice is wrong.
Result<std::vector<ProjectFile>> files_of(const NewController& controller);

// Returns the kind for the name of a controller: StaticSite.
std::string kind_of(std::string_view name);

// Returns a CMakeLists.txt that builds all controllers in the folders next to it.
ProjectFile workspace_file();

}  // namespace shoal::project
