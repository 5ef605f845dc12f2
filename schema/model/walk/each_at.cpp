#include "schema/model/walk/each_at.hpp"

#include "schema/model/walk/element_access.hpp"

namespace shoal::schema {
namespace {

std::string_view take_step(std::string_view& path) {
  if (path.starts_with('.')) path.remove_prefix(1);
  const std::string_view step = path.substr(0, path.find('.'));
  path.remove_prefix(step.size());
  return step;
}

void each_value(const Field& map, const void* held, std::string_view path,
                const std::function<void(const PathTarget&)>& visit) {
  const std::string_view key = take_step(path);
  for (size_t i = 0; i < count(map, held); ++i) {
    if (key_at(map, held, i) != key) continue;
    const void* element = element_at(map, held, i);
    if (path.empty()) return visit({&map, held, element});
    if (map.type == Type::structure) each_at(*map.structure, element, path, visit);
  }
}

}  // namespace

void each_at(const Struct& type, const void* value, std::string_view path,
             const std::function<void(const PathTarget&)>& visit) {
  const Field* field = type.find(take_step(path));
  if (!field) return;
  const void* held = member(*field, value);
  if (path.empty()) return visit({field, held, nullptr});
  if (field->shape == Shape::map) return each_value(*field, held, path, visit);
  if (field->type != Type::structure) return;
  for (size_t i = 0; i < count(*field, held); ++i)
    each_at(*field->structure, element_at(*field, held, i), path, visit);
}

std::string_view plain_text_at(const Struct& type, const void* value, std::string_view path) {
  std::string_view text;
  each_at(type, value, path, [&text](const PathTarget& found) {
    const Field& field = *found.field;
    if (field.type != Type::text || field.shape == Shape::list || field.shape == Shape::map) return;
    if (count(field, found.held) != 0)
      text = element_as<std::string>(element_at(field, found.held, 0));
  });
  return text;
}

}  // namespace shoal::schema
