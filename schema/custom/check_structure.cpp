#include <algorithm>

#include "schema/cel/regex.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/custom/schema_checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

using json::Value;

enum class Level : uint8_t { root, item, field };

void require_field(const Path& path, std::string_view words, CheckResult& outcome) {
  outcome.add(schema::required(path.in_brackets(), words));
}
void forbid_field(const Path& path, std::string_view words, CheckResult& outcome) {
  outcome.add(schema::forbidden(path.in_brackets(), words));
}

// Whether a list of schemas is [{type: integer}, {type: string}]. Only this one may name types.
bool is_int_or_string(const json::Array& schemas) {
  const auto names = [](const Value& schema, std::string_view type) {
    return schema.is_object() && schema.members().size() == 1 && text_of(schema, "type") == type;
  };
  return schemas.size() == 2 && names(schemas[0], "integer") && names(schemas[1], "string");
}

// Checks a schema inside anyOf, oneOf, allOf or not, which may restrict values, but not describe
// them.
void check_nested(const Value& schema, bool skip_any_of, const Path& path, CheckResult& outcome);

void check_restrictions(const Value& schema, bool skip_any_of, bool skip_first_all_of,
                        const Path& path, CheckResult& outcome) {
  for (const char* key : {"anyOf", "allOf", "oneOf"}) {
    const bool any = std::string_view(key) == "anyOf", all = std::string_view(key) == "allOf";
    if (any && skip_any_of) continue;
    const json::Array& list = list_of(schema, key);
    for (size_t i = 0; i < list.size(); ++i)
      check_nested(list[i], all && skip_first_all_of && i == 0, path.field(key).index(i), outcome);
  }
  if (const Value* other = schema_of(schema, "not"))
    check_nested(*other, false, path.field("not"), outcome);
  const std::string pattern(text_of(schema, "pattern"));
  if (const std::string error = pattern.empty() ? std::string() : cel::Regex(pattern).error();
      !error.empty())
    outcome.add(schema::invalid(path.field("pattern").in_brackets(), schema::quoted(pattern),
                                "must be a valid regular expression, but isn't: " + error));
}

void check_nested(const Value& schema, bool skip_any_of, const Path& path, CheckResult& outcome) {
  check_restrictions(schema, skip_any_of, false, path, outcome);
  if (const Value* items = schema_of(schema, "items"))
    check_nested(*items, false, path.field("items"), outcome);
  for (const json::Member& property : members_of(schema, "properties"))
    check_nested(property.value, false, path.field("properties").key(property.key), outcome);
  struct Row {
    std::string_view key, words;
  };
  constexpr Row rows[] = {
      {"type", "must be empty to be structural"},
      {"additionalProperties", "must be undefined to be structural"},
      {"default", "must be undefined to be structural"},
      {"title", "must be empty to be structural"},
      {"description", "must be empty to be structural"},
      {"nullable", "must be false to be structural"},
      {"x-kubernetes-preserve-unknown-fields", "must be false to be structural"},
      {"x-kubernetes-embedded-resource", "must be false to be structural"},
      {"x-kubernetes-int-or-string", "must be false to be structural"},
      {"x-kubernetes-list-map-keys", "must be empty to be structural"},
      {"x-kubernetes-list-type", "must be undefined to be structural"},
      {"x-kubernetes-map-type", "must be undefined to be structural"},
      {"x-kubernetes-validations", "must be empty to be structural"}};
  for (const Row& row : rows) {
    const Value* value = schema.find(row.key);
    if (value && *value != Value(false)) forbid_field(path.field(row.key), row.words, outcome);
  }
  if (const Value* properties = schema.find("properties");
      properties && properties->find("metadata"))
    forbid_field(path.field("properties").key("metadata"),
                 "must not be specified in a nested context", outcome);
}

// The schema of the object's metadata may only restrict its name.
void check_metadata_schema(const Value& schema, bool is_object_root, Level level, const Path& path,
                           CheckResult& outcome) {
  if (is_object_root && text_of(schema, "type") != "object")
    outcome.add(schema::invalid(path.field("type").in_brackets(),
                                schema::quoted(text_of(schema, "type")), "must be object"));
  if (level != Level::root) return;
  const bool only_names = std::ranges::all_of(members_of(schema, "properties"), [](const auto& p) {
    return p.key == "name" || p.key == "generateName";
  });
  const bool nothing_else = std::ranges::all_of(schema.members(), [](const json::Member& member) {
    return member.key == "type" || member.key == "properties" || member.key == "default";
  });
  if (!only_names || !nothing_else)
    forbid_field(path,
                 "must not specify anything other than name and generateName, but metadata is "
                 "implicitly specified",
                 outcome);
}

void check_type_keyword(const Value& schema, Level level, const Path& path, CheckResult& outcome) {
  const std::string_view type = text_of(schema, "type");
  if (is_true(schema, "x-kubernetes-embedded-resource") && type != "object") {
    constexpr std::string_view words = "must be object if x-kubernetes-embedded-resource is true";
    if (type.empty()) return require_field(path.field("type"), words, outcome);
    return outcome.add(
        schema::invalid(path.field("type").in_brackets(), schema::quoted(type), words));
  }
  const bool any = is_true(schema, "x-kubernetes-int-or-string") ||
                   is_true(schema, "x-kubernetes-preserve-unknown-fields");
  if (type.empty() && !any)
    require_field(path.field("type"),
                  level == Level::root   ? "must not be empty at the root"
                  : level == Level::item ? "must not be empty for specified array items"
                                         : "must not be empty for specified object fields",
                  outcome);
  if (level == Level::root && !type.empty() && type != "object")
    outcome.add(schema::invalid(path.field("type").in_brackets(), schema::quoted(type),
                                "must be object at the root"));
}

void check_object_root(const Value& schema, Level level, const Path& path, CheckResult& outcome) {
  const bool embedded = is_true(schema, "x-kubernetes-embedded-resource");
  const bool object_root = level == Level::root || embedded;
  const Value* properties = schema.find("properties");
  for (const char* name : {"kind", "apiVersion"}) {
    const Value* property = properties ? properties->find(name) : nullptr;
    if (!object_root || !property || text_of(*property, "type") == "string") continue;
    outcome.add(schema::invalid(path.field("properties").key(name).field("type").in_brackets(),
                                schema::quoted(text_of(*property, "type")), "must be string"));
  }
  if (const Value* metadata = properties ? properties->find("metadata") : nullptr)
    check_metadata_schema(*metadata, object_root, level, path.field("properties").key("metadata"),
                          outcome);
  if (!embedded) return;
  if (schema.find("additionalProperties"))
    forbid_field(path.field("additionalProperties"),
                 "must not be used if x-kubernetes-embedded-resource is set", outcome);
  if (!is_true(schema, "x-kubernetes-preserve-unknown-fields") &&
      members_of(schema, "properties").empty())
    require_field(path.field("properties"),
                  "must not be empty if x-kubernetes-embedded-resource is true without "
                  "x-kubernetes-preserve-unknown-fields",
                  outcome);
}

void check_invariants(const Value& schema, Level level, const Path& path, CheckResult& outcome) {
  if (text_of(schema, "type") == "array" && !schema.find("items"))
    require_field(path.field("items"), "must be specified", outcome);
  if (const Value* items = schema_of(schema, "items"))
    check_invariants(*items, Level::item, path.field("items"), outcome);
  for (const json::Member& property : members_of(schema, "properties"))
    check_invariants(property.value, Level::field, path.field("properties").key(property.key),
                     outcome);
  if (schema.find("additionalProperties") && level == Level::root)
    forbid_field(path.field("additionalProperties"), "must not be used at the root", outcome);
  if (const Value* additional = schema_of(schema, "additionalProperties"))
    check_invariants(*additional, Level::field, path.field("additionalProperties"), outcome);
  if (is_true(schema, "x-kubernetes-int-or-string"))
    for (const char* key :
         {"x-kubernetes-preserve-unknown-fields", "x-kubernetes-embedded-resource"})
      if (is_true(schema, key))
        outcome.add(schema::invalid(path.field(key).in_brackets(), "true",
                                    "must be false if x-kubernetes-int-or-string is true"));
  const json::Array& all_of = list_of(schema, "allOf");
  check_restrictions(schema, is_int_or_string(list_of(schema, "anyOf")),
                     !all_of.empty() && is_int_or_string(list_of(all_of[0], "anyOf")), path,
                     outcome);
  check_type_keyword(schema, level, path, outcome);
  check_object_root(schema, level, path, outcome);
}

// Each field that a nested schema restricts must also be described outside of it.
void check_described(const Value& nested, const Value* schema, const Path& schema_path,
                     const Path& nested_path, CheckResult& outcome) {
  if (!schema)
    return require_field(schema_path, "because it is defined in " + nested_path.in_brackets(),
                         outcome);
  for (const char* key : {"allOf", "anyOf", "oneOf"}) {
    const json::Array& list = list_of(nested, key);
    for (size_t i = 0; i < list.size(); ++i)
      check_described(list[i], schema, schema_path, nested_path.field(key).index(i), outcome);
  }
  if (const Value* other = schema_of(nested, "not"))
    check_described(*other, schema, schema_path, nested_path.field("not"), outcome);
  if (&nested == schema) return;  // the root: its own fields describe themselves
  if (const Value* items = schema_of(nested, "items"))
    check_described(*items, schema_of(*schema, "items"), schema_path.field("items"),
                    nested_path.field("items"), outcome);
  const Value* described = schema->find("properties");
  for (const json::Member& property : members_of(nested, "properties"))
    check_described(property.value, described ? described->find(property.key) : nullptr,
                    schema_path.field("properties").key(property.key),
                    nested_path.field("properties").key(property.key), outcome);
}

}  // namespace

void check_structure(const Value& schema, const Path& path, CheckResult& outcome) {
  CheckResult found;
  check_invariants(schema, Level::root, path, found);
  check_described(schema, &schema, path, path, found);
  std::ranges::sort(found.causes, {},
                    [](const Cause& cause) { return cause.field + ": " + cause.message; });
  outcome.merge(std::move(found));
}

}  // namespace shoal::custom
