#include "actors/controllers/sdk/set_fields.hpp"

#include <algorithm>
#include <stdexcept>

#include "schema/base/json/lookup.hpp"
#include "schema/model/api/json.hpp"
#include "schema/model/descriptor/box.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::sdk {
namespace {

using schema::Field;
using schema::Shape;
using schema::Type;

// True for the plain members of a controller's own schema that are required or have a default.
// Zero is a value for them, but means "unset" in the built-in kinds.
bool zero_is_a_value(const Field& field) {
  return field.shape == Shape::single && field.emit == schema::Emit::present &&
         (field.type == Type::boolean || field.type == Type::int32 || field.type == Type::int64 ||
          field.type == Type::float64 || field.type == Type::text);
}

// The API refuses a custom resource without such a field, even if it is an empty struct or list.
bool is_required_by_own_schema(const Field& field) {
  const bool has_parts = field.type == Type::structure || field.shape != Shape::single;
  return field.required && (zero_is_a_value(field) || (has_parts && field.proto == 0));
}

bool is_set(const Field& field, const void* held) {
  if (field.shape == Shape::single && field.type == Type::structure)
    return std::ranges::any_of(field.structure->fields, [held](const Field& inner) {
      return is_set(inner, schema::member(inner, held));
    });
  if (!zero_is_a_value(field) || field.default_json.empty()) return !schema::is_unset(field, held);
  json::Writer value(64);
  schema::encode_json_element(field, held, value);
  return value.view() != field.default_json;
}

void write_members(const schema::Struct& type, const void* value, json::Writer& out);

void write_element(const Field& field, const void* element, json::Writer& out) {
  if (field.type != Type::structure || field.structure->untagged)
    return schema::encode_json_element(field, element, out);
  out.begin_object();
  write_members(*field.structure, element, out);
  out.end_object();
}

void write_content(const Field& field, const void* held, json::Writer& out) {
  if (field.shape == Shape::list) out.begin_array();
  if (field.shape == Shape::map) out.begin_object();
  for (size_t i = 0; i < schema::count(field, held); ++i) {
    if (field.shape == Shape::map) out.key(schema::key_at(field, held, i));
    write_element(field, schema::element_at(field, held, i), out);
  }
  if (field.shape == Shape::list) out.end_array();
  if (field.shape == Shape::map) out.end_object();
}

void write_members(const schema::Struct& type, const void* value, json::Writer& out) {
  for (const Field& field : type.fields) {
    const void* held = schema::member(field, value);
    if (field.other_members) {
      const std::string_view object = schema::element_as<api::Json>(held).text();
      if (object.size() > 2) out.raw(object.substr(1, object.size() - 2));
    } else if (is_set(field, held) || is_required_by_own_schema(field)) {
      out.key(field.name);
      write_content(field, held, out);
    }
  }
}

void keep_unknown(const schema::Struct& type, json::Value& next, const json::Value& source);

bool have_same_key(const Field& list, const json::Value& a, const json::Value& b) {
  constexpr std::string_view usual[] = {"name", "type"};
  const auto is_same = [&](std::string_view key) { return json::at(a, key) == json::at(b, key); };
  if (!list.list_keys.empty()) return std::ranges::all_of(list.list_keys, is_same);
  const auto key =
      std::ranges::find_if(usual, [&](std::string_view name) { return a.find(name) != nullptr; });
  return key == std::end(usual) || is_same(*key);
}

// Unchanged elements are paired first. The others are paired in their order, if their keys agree.
void keep_unknown_in_list(const Field& field, json::Array& next, const json::Array& source) {
  json::Array known;  // null: it is paired
  for (const json::Value& element : source) {
    schema::Box value(*field.structure);
    read_fields(json::print(element), *field.structure, value.get());
    known.push_back(json::parse_or_null(set_fields(*field.structure, value.get())));
  }
  std::vector<bool> paired(next.size());
  for (const bool exact : {true, false})
    for (size_t i = 0; i < next.size(); ++i)
      for (size_t j = 0; j < known.size() && !paired[i]; ++j) {
        paired[i] = !known[j].is_null() &&
                    (exact ? known[j] == next[i] : have_same_key(field, next[i], known[j]));
        if (!paired[i]) continue;
        keep_unknown(*field.structure, next[i], source[j]);
        known[j] = {};
      }
}

void keep_unknown(const schema::Struct& type, json::Value& next, const json::Value& source) {
  if (!source.is_object() || type.untagged || type.find_other_members()) return;
  for (const auto& [key, old] : source.members()) {
    const Field* field = type.find(key);
    if (!field) next.set(key, old);
    if (!field || field->type != Type::structure || field->structure->untagged) continue;
    // A plain struct is left out when its known fields are empty. It has not been removed.
    json::Value value = json::at(next, key);
    if (value.is_null() && field->shape != Shape::single) continue;
    if (field->shape == Shape::list)
      keep_unknown_in_list(*field, value.elements(), json::list_at(source, key));
    else if (field->shape == Shape::map)
      for (auto& [name, entry] : value.members())
        keep_unknown(*field->structure, entry, json::at(old, name));
    else
      keep_unknown(*field->structure, value, old);
    if (!value.is_null()) next.set(key, std::move(value));
  }
}

}  // namespace

std::string with_unknown_fields(const schema::Struct& type, std::string_view text,
                                std::string_view source) {
  json::Value next = json::parse_or_null(text);
  keep_unknown(type, next, json::parse_or_null(source));
  return json::print(next);
}

std::string set_fields(const schema::Struct& type, const void* value) {
  json::Writer out;
  out.begin_object();
  write_members(type, value, out);
  out.end_object();
  return out.take();
}

std::string set_fields(const schema::Kind& kind, const void* object) {
  json::Writer out;
  out.begin_object();
  out.plain_key("apiVersion");
  out.text(kind.api_version);
  out.plain_key("kind");
  out.text(kind.kind);
  write_members(*kind.structure, object, out);
  out.end_object();
  return out.take();
}

void read_fields(std::string_view text, const schema::Struct& type, void* value) {
  if (const Status status = schema::decode_json(text, type, value); !status.ok())
    throw std::runtime_error("cannot read a " + std::string(type.name) + ": " + status.message());
}

}  // namespace shoal::sdk
