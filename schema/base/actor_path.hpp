#pragma once
// Actors are resources of the API, but the name of a resource cannot contain '/'. So the name of an
// actor is its path with ':' in place of '/', and with "::" in place of ':'. Pure.

#include <string>
#include <string_view>

namespace shoal {

std::string actor_name(std::string_view path);
std::string actor_path(std::string_view name);

// Returns true if `path` is `top` or a path below it.
inline bool is_at_or_below(std::string_view path, std::string_view top) {
  return path.starts_with(top) && (path.size() == top.size() || path[top.size()] == '/');
}

}  // namespace shoal
