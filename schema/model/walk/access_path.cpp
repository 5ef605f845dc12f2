#include "schema/model/walk/access_path.hpp"

#include <algorithm>
#include <charconv>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/json.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::schema {
namespace {

// Removes the next step from the beginning of a path: a name or the content of brackets.
struct Step {
  std::string_view name;
  bool bracketed = false;
  bool broken = false;  // the closing bracket is missing
};
std::optional<Step> next_step(std::string_view& path) {
  if (path.starts_with('.')) path.remove_prefix(1);
  if (path.empty()) return std::nullopt;
  if (path[0] == '[') {
    const bool quoted = path.size() > 1 && path[1] == '\'';
    const size_t end = path.find(quoted ? "']" : "]");
    if (end == std::string_view::npos || (quoted && end < 2)) {
      path = {};
      return Step{.broken = true};
    }
    const size_t begin = quoted ? 2 : 1;
    const Step step{path.substr(begin, end - begin), true};
    path.remove_prefix(end + (quoted ? 2 : 1));
    return step;
  }
  const size_t end = std::min(path.find_first_of(".["), path.size());
  const Step step{path.substr(0, end)};
  path.remove_prefix(end);
  return step;
}

std::optional<size_t> index_of(const Field& field, const void* held, Step step) {
  const size_t size = count(field, held);
  if (field.shape == Shape::map) {
    for (size_t i = 0; i < size; ++i)
      if (key_at(field, held, i) == step.name) return i;
    return std::nullopt;
  }
  size_t index = 0;
  const char* end = step.name.data() + step.name.size();
  const auto parsed = std::from_chars(step.name.data(), end, index);
  if (!step.bracketed || parsed.ec != std::errc() || parsed.ptr != end || index >= size)
    return std::nullopt;
  return index;
}

// The result of following a path: a member, or one element of it if `element` is set.
template <class Pointer>
struct Target {
  const Field* field = nullptr;
  Pointer held = nullptr;
  Pointer element = nullptr;
};

bool has_many_elements(const Field& field) {
  return field.shape == Shape::list || field.shape == Shape::map;
}

// The result has no field if the step names none. It has no element for a list, a map, or an unset
// optional.
template <class Pointer>
Target<Pointer> member_named(const Struct& type, Pointer value, Step step) {
  const Field* field = step.bracketed ? nullptr : type.find(step.name);
  if (!field) return {};
  Target<Pointer> found{field, member(*field, value), nullptr};
  if (!has_many_elements(*field) && count(*field, found.held) != 0)
    found.element = element_at(*field, found.held, 0);
  return found;
}

template <class Pointer>
std::optional<Target<Pointer>> walk(const Struct* type, Pointer value, std::string_view path) {
  Target<Pointer> at;
  while (const auto step = next_step(path)) {
    if (step->broken) return std::nullopt;
    if (at.field && !at.element) {
      const auto index = index_of(*at.field, at.held, *step);
      if (!index) return std::nullopt;
      at.element = element_at(*at.field, at.held, *index);
      continue;
    }
    if (at.field) {
      if (at.field->type != Type::structure) return std::nullopt;
      type = at.field->structure;
      value = at.element;
    }
    at = member_named(*type, value, *step);
    if (!at.field) return std::nullopt;
    // An unset optional has no members, but if the path ends here, the caller can set it.
    const bool is_unset = !at.element && !has_many_elements(*at.field);
    if (is_unset && !path.empty()) return std::nullopt;
  }
  if (!at.field) return std::nullopt;
  return at;
}

json::Value to_tree(const json::Writer& writer) {
  auto tree = json::parse(writer.view());
  return tree ? std::move(*tree) : json::Value();
}

// A path into a field that contains JSON, such as .spec.replicas of a custom resource.
struct JsonTarget {
  const Field* field;
  std::string_view rest;  // the path within the JSON value, never empty
};

std::optional<JsonTarget> json_target(const Struct& type, std::string_view path) {
  std::string_view rest = path;
  const auto step = next_step(rest);
  if (!step || step->broken || step->bracketed) return std::nullopt;
  const Field* field = type.find(step->name);
  if (field && field->type == Type::json && !rest.empty()) return JsonTarget{field, rest};
  const Field* others = type.find_other_members();
  return field || !others ? std::nullopt : std::optional(JsonTarget{others, path});
}

json::Value json_of(const api::Json& text) {
  auto tree = json::parse(text.is_zero() ? "null" : std::string_view(text.text()));
  return tree ? std::move(*tree) : json::Value();
}

std::optional<json::Value> get_in_json(const json::Value& root, std::string_view path) {
  const json::Value* at = &root;
  while (const auto step = next_step(path)) {
    if (step->broken) return std::nullopt;
    at = at->find(step->name);
    if (!at) return std::nullopt;
  }
  return *at;
}

// Creates the missing objects along the path. Members stay sorted, because stored JSON is compared
// as text.
void set_in_json(json::Value& root, std::string_view path, const json::Value& content) {
  json::Value* at = &root;
  while (const auto step = next_step(path)) {
    if (!at->find(step->name)) {
      at->set(step->name, json::Value());
      std::ranges::sort(at->members(), {}, &json::Member::key);
    }
    at = at->find(step->name);
  }
  *at = content;
}

}  // namespace

std::optional<json::Value> get_at(const Struct& type, const void* value, std::string_view path) {
  if (const auto target = json_target(type, path)) {
    const auto& text = element_as<api::Json>(member(*target->field, value));
    return get_in_json(json_of(text), target->rest);
  }
  const auto at = walk<const void*>(&type, value, path);
  if (!at) return std::nullopt;
  json::Writer writer;
  if (at->element) {
    encode_json_element(*at->field, at->element, writer);
    return to_tree(writer);
  }
  const bool map = at->field->shape == Shape::map;
  if (!map && at->field->shape != Shape::list) return std::nullopt;
  map ? writer.begin_object() : writer.begin_array();
  for (size_t i = 0; i < count(*at->field, at->held); ++i) {
    if (map) writer.key(key_at(*at->field, at->held, i));
    encode_json_element(*at->field, element_at(*at->field, at->held, i), writer);
  }
  map ? writer.end_object() : writer.end_array();
  return to_tree(writer);
}

Status set_at(const Struct& type, void* value, std::string_view path, const json::Value& content) {
  if (const auto target = json_target(type, path)) {
    auto& text = element_as<api::Json>(member(*target->field, value));
    json::Value tree = json_of(text);
    set_in_json(tree, target->rest, content);
    text = api::Json::trusted(json::print(tree));
    return {};
  }
  const auto at = walk<void*>(&type, value, path);
  const bool many =
      at && !at->element && (at->field->shape == Shape::list || at->field->shape == Shape::map);
  if (!at || many || at->field->type == Type::structure)
    return {Code::bad_request, "no scalar at " + std::string(path)};
  void* element = at->element ? at->element : add_element(*at->field, at->held);
  return decode_json_element(content, *at->field, element);
}

std::string text_at(const Struct& type, const void* value, std::string_view path) {
  if (const auto at = walk<const void*>(&type, value, path);
      at && at->element && at->field->type == Type::text)
    return element_as<std::string>(at->element);
  const auto found = get_at(type, value, path);
  if (!found || found->is_null()) return "";
  return found->is_text() ? found->text() : json::print(*found);
}

}  // namespace shoal::schema
