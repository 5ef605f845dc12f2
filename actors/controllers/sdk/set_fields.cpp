#include "actors/controllers/sdk/set_fields.hpp"

#include <algorithm>
#include <stdexcept>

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
    } else if (is_set(field, held) || (zero_is_a_value(field) && field.required)) {
      out.key(field.name);
      write_content(field, held, out);
    }
  }
}

}  // namespace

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
