#pragma once
// Short hashes for the names of objects that a controller must find again. Pure.

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::controllers {

// Returns ten characters: letters without vowels, and digits. `collisions`: how often the resulting
// name was already taken.
std::string name_hash(std::string_view content, int32_t collisions);

}  // namespace shoal::controllers
