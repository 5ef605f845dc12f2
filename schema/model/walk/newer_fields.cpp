#include "schema/model/walk/newer_fields.hpp"

#include <algorithm>

#include "schema/model/walk/element_access.hpp"

namespace shoal::schema {
namespace {

void drop(const Struct& type, void* value, uint32_t level, const std::string& path,
          std::vector<std::string>& dropped) {
  for (const Field& field : type.fields) {
    void* held = member(field, value);
    if (field.since <= level && field.type != Type::structure) continue;
    if (is_unset(field, held)) continue;
    const std::string place =
        path.empty() ? std::string(field.name) : path + "." + std::string(field.name);
    if (field.since > level) {
      clear_member(field, held);
      if (std::ranges::find(dropped, place) == dropped.end()) dropped.push_back(place);
      continue;
    }
    for (size_t i = 0; i < count(field, held); ++i)
      drop(*field.structure, element_at(field, held, i), level, place, dropped);
  }
}

}  // namespace

std::vector<std::string> drop_newer_fields(const Struct& type, void* value, uint32_t level) {
  std::vector<std::string> dropped;
  drop(type, value, level, "", dropped);
  return dropped;
}

}  // namespace shoal::schema
