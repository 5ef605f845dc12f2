#include <algorithm>
#include <set>

#include "schema/base/json/writer.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/custom/schema_checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

using json::Value;

// Checks one schema and everything in it.
class KeywordCheck {
 public:
  // The position of the schema. It determines which keywords are allowed.
  struct Scope {
    bool root = false;
    bool in_metadata = false;       // describes apiVersion, kind or metadata of an object
    std::string_view no_default{};  // reason why defaults are forbidden
  };

  explicit KeywordCheck(CheckResult& outcome) : outcome_(outcome) {}

  void check(const Value& schema, const Scope& scope, const Path& path) {
    if (outcome_.is_full()) return;
    check_supported(schema, scope, path);
    if (is_true(schema, "uniqueItems"))
      forbid(path.field("uniqueItems"),
             "uniqueItems cannot be set to true since the runtime complexity becomes quadratic");
    check_fields(schema, scope, path);
    Scope inner = scope;
    inner.root = false;
    if (const Value* other = schema_of(schema, "not")) check(*other, inner, path.field("not"));
    for (const char* key : {"allOf", "oneOf", "anyOf"}) {
      const json::Array& list = list_of(schema, key);
      for (size_t i = 0; i < list.size(); ++i) check(list[i], inner, path.field(key).index(i));
    }
    for (const json::Member& definition : members_of(schema, "definitions"))
      check(definition.value, inner, path.field("definitions").key(definition.key));
    if (const Value* items = schema_of(schema, "items")) check(*items, inner, path.field("items"));
    const Value* keeps = schema.find("x-kubernetes-preserve-unknown-fields");
    if (keeps && *keeps == Value(false))
      refuse(path.field("x-kubernetes-preserve-unknown-fields"), *keeps,
             "must be true or undefined");
    check_map_type(schema, path);
    check_list_type(schema, path);
    check_list_keys(schema, path);
    if (text_of(schema, "x-kubernetes-list-type") == "map") check_list_map(schema, path);
    check_identities(schema, path);
  }

 private:
  void forbid(const Path& path, std::string_view words) {
    outcome_.add(schema::forbidden(path.in_brackets(), words));
  }
  void refuse(const Path& path, const Value& value, std::string_view words) {
    outcome_.add(schema::invalid(path.in_brackets(), shown(value), words));
  }
  // Reports a missing value, or one that is not the expected one.
  void expect(const Path& path, std::string_view found, std::string_view words) {
    if (found.empty()) return outcome_.add(schema::required(path.in_brackets(), words));
    refuse(path, Value(found), words);
  }

  void check_supported(const Value& schema, const Scope& scope, const Path& path) {
    static const std::vector<std::string> types = {"array",  "boolean", "integer",
                                                   "number", "object",  "string"};
    const std::string_view type = text_of(schema, "type");
    if (!type.empty() && std::ranges::find(types, type) == types.end())
      outcome_.add(
          schema::not_supported(path.field("type").in_brackets(), schema::quoted(type), types));
    if (!scope.no_default.empty() && schema.find("default"))
      forbid(path.field("default"), "must not be set " + std::string(scope.no_default));
    for (std::string_view key :
         {"id", "additionalItems", "patternProperties", "definitions", "dependencies", "$ref"})
      if (schema.find(key)) forbid(path.field(key), std::string(key) + " is not supported");
    if (type == "null")
      forbid(path.field("type"), "type cannot be set to null, use nullable as an alternative");
    if (const Value* items = schema.find("items"); items && items->is_array())
      forbid(path.field("items"), "items must be a schema object and not an array");
    if (scope.in_metadata && is_true(schema, "x-kubernetes-embedded-resource"))
      forbid(path.field("x-kubernetes-embedded-resource"),
             "must not be used inside of resource meta");
  }

  void check_fields(const Value& schema, const Scope& scope, const Path& path) {
    const json::Members& properties = members_of(schema, "properties");
    const Value* additional = schema.find("additionalProperties");
    if (additional && !properties.empty() && *additional != Value(true))
      forbid(path.field("additionalProperties"),
             "additionalProperties and properties are mutual exclusive");
    Scope inner = scope;
    inner.root = false;
    if (scope.in_metadata)
      inner.no_default = "inside additionalProperties applying to object metadata";
    if (additional && additional->is_object())
      check(*additional, inner, path.field("additionalProperties"));
    const bool object_root = scope.root || is_true(schema, "x-kubernetes-embedded-resource");
    for (const json::Member& property : properties) {
      Scope of_property = scope;
      of_property.root = false;
      const bool meta =
          property.key == "metadata" || property.key == "kind" || property.key == "apiVersion";
      of_property.in_metadata |= object_root && meta;
      const std::string reason = "in top-level " + property.key;
      if (scope.root && meta) of_property.no_default = reason;
      check(property.value, of_property, path.field("properties").key(property.key));
    }
  }

  void check_map_type(const Value& schema, const Path& path) {
    const Value* map_type = schema.find("x-kubernetes-map-type");
    if (!map_type) return;
    if (text_of(schema, "type") != "object")
      expect(path.field("type"), text_of(schema, "type"),
             "must be object if x-kubernetes-map-type is specified");
    if (*map_type != Value("atomic") && *map_type != Value("granular"))
      outcome_.add(schema::not_supported(path.field("x-kubernetes-map-type").in_brackets(),
                                         shown(*map_type), {"atomic", "granular"}));
  }

  void check_list_type(const Value& schema, const Path& path) {
    const Value* list_type = schema.find("x-kubernetes-list-type");
    if (!list_type) return;
    const Value* items = schema_of(schema, "items");
    if (text_of(schema, "type") != "array")
      expect(path.field("type"), text_of(schema, "type"),
             "must be array if x-kubernetes-list-type is specified");
    else if (*list_type == Value("set") && items)
      check_set_items(*items, path.field("items"));
    if (*list_type != Value("atomic") && *list_type != Value("set") && *list_type != Value("map"))
      outcome_.add(schema::not_supported(path.field("x-kubernetes-list-type").in_brackets(),
                                         shown(*list_type), {"atomic", "set", "map"}));
  }

  void check_set_items(const Value& items, const Path& path) {
    constexpr std::string_view words =
        "must be atomic as item of a list with x-kubernetes-list-type=set";
    const Value* list_type = items.find("x-kubernetes-list-type");
    const Value shown_type = list_type ? *list_type : Value();
    if (text_of(items, "type") == "array" && list_type && *list_type != Value("atomic"))
      refuse(path.field("x-kubernetes-list-type"), shown_type, words);
    if (text_of(items, "type") == "object" && text_of(items, "x-kubernetes-map-type") != "atomic")
      refuse(path.field("x-kubernetes-map-type"), shown_type, words);
  }

  void check_list_keys(const Value& schema, const Path& path) {
    const std::string_view list_type = text_of(schema, "x-kubernetes-list-type");
    if (!list_of(schema, "x-kubernetes-list-map-keys").empty() && list_type != "map")
      expect(path.field("x-kubernetes-list-type"), list_type,
             "must be map if x-kubernetes-list-map-keys is non-empty");
  }

  void check_list_map(const Value& schema, const Path& path) {
    const json::Array& keys = list_of(schema, "x-kubernetes-list-map-keys");
    const Path keys_path = path.field("x-kubernetes-list-map-keys");
    if (keys.empty())
      outcome_.add(schema::required(keys_path.in_brackets(),
                                    "must not be empty if x-kubernetes-list-type is map"));
    const Value* items = schema_of(schema, "items");
    if (!schema.find("items"))
      outcome_.add(schema::required(path.field("items").in_brackets(),
                                    "must have a schema if x-kubernetes-list-type is map"));
    if (const Value* list = schema.find("items"); list && !items)
      refuse(path.field("items"), *list,
             "must only have a single schema if x-kubernetes-list-type is map");
    if (!items) return;
    if (text_of(*items, "type") != "object")
      return refuse(path.field("items").field("type"), Value(text_of(*items, "type")),
                    "must be object if parent array's x-kubernetes-list-type is map");
    const Value* properties = items->find("properties");
    std::set<std::string_view> seen;
    for (const Value& key : keys) {
      if (outcome_.is_full()) return;
      const std::string_view name = key.text_or_empty();
      const Value* property = properties ? properties->find(name) : nullptr;
      const std::string_view type = property ? text_of(*property, "type") : std::string_view();
      if (!property) refuse(keys_path, Value(keys), "entries must all be names of item properties");
      if (type == "array" || type == "object")
        refuse(path.field("items").field("properties").key(name).field("type"), Value("object"),
               "must be a scalar type if parent array's x-kubernetes-list-type is map");
      if (!seen.insert(name).second)
        refuse(keys_path, Value(keys), "must not contain duplicate entries");
    }
  }

  // Elements of sets and maps, and the keys of maps, must have a value.
  void check_identities(const Value& schema, const Path& path) {
    const std::string_view list_type = text_of(schema, "x-kubernetes-list-type");
    const Value* items = schema_of(schema, "items");
    if (!items || (list_type != "set" && list_type != "map")) return;
    if (is_true(*items, "nullable"))
      forbid(path.field("items").field("nullable"),
             "cannot be nullable when x-kubernetes-list-type is " + std::string(list_type));
    if (list_type != "map") return;
    const json::Array& required = list_of(*items, "required");
    const Value* properties = items->find("properties");
    for (const Value& key : list_of(schema, "x-kubernetes-list-map-keys")) {
      const std::string_view name = key.text_or_empty();
      const Value* property = properties ? properties->find(name) : nullptr;
      if (!property) continue;
      if (std::ranges::find(required, key) == required.end() && !property->find("default"))
        outcome_.add(schema::required(
            path.field("items").field("properties").key(name).field("default").in_brackets(),
            "this property is in x-kubernetes-list-map-keys, so it must have a default or be a "
            "required property"));
      if (is_true(*property, "nullable"))
        forbid(path.field("items").field("properties").key(name).field("nullable"),
               "this property is in x-kubernetes-list-map-keys, so it cannot be nullable");
    }
  }

  CheckResult& outcome_;
};

}  // namespace

void check_keywords(const Value& schema, const Path& path, CheckResult& outcome) {
  KeywordCheck(outcome).check(schema, {.root = true}, path);
}

}  // namespace shoal::custom
