#include "schema/base/actor_path.hpp"

namespace shoal {

std::string actor_name(std::string_view path) {
  std::string name;
  for (const char c : path) {
    if (c == ':') name += ':';
    name += c == '/' ? ':' : c;
  }
  return name;
}

std::string actor_path(std::string_view name) {
  std::string path;
  for (size_t i = 0; i < name.size(); ++i) {
    const bool doubled = name.substr(i, 2) == "::";
    path += name[i] == ':' && !doubled ? '/' : name[i];
    i += doubled;
  }
  return path;
}

}  // namespace shoal
