#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/sdk/cpp/generator/schema.hpp"

namespace shoal::sdk::generator {
namespace {

using json::Array;
using json::Members;
using json::Value;
using schema::Shape;
using schema::Type;

constexpr const char* quantity_pattern =
    R"(^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$)";

Value texts(const std::vector<std::string>& all) {
  return Array(all.begin(), all.end());
}

Value typed(const char* type, const char* format = nullptr) {
  Value out = Members{{"type", type}};
  if (format) out.set("format", format);
  return out;
}

Value condition_schema() {
  Value status = typed("string");
  status.set("enum", texts({"True", "False", "Unknown"}));
  const Members properties = {{"type", typed("string")},
                              {"status", status},
                              {"observedGeneration", typed("integer", "int64")},
                              {"lastTransitionTime", typed("string", "date-time")},
                              {"reason", typed("string")},
                              {"message", typed("string")}};
  return Members{
      {"type", "object"}, {"required", texts({"type", "status"})}, {"properties", properties}};
}

Value struct_schema(const Struct& type, const Schema& schema);

Value element_schema(const Field& field, const Schema& schema) {
  switch (field.type) {
    case Type::boolean:
      return typed("boolean");
    case Type::int32:
      return typed("integer", "int32");
    case Type::int64:
      return typed("integer", "int64");
    case Type::float64:
      return typed("number", "double");
    case Type::data:
      return typed("string", "byte");
    case Type::time:
      return typed("string", "date-time");
    case Type::int_or_string:
      return Members{{"x-kubernetes-int-or-string", true}};
    case Type::quantity:
      return Members{{"x-kubernetes-int-or-string", true}, {"pattern", quantity_pattern}};
    case Type::json:
      return Members{{"x-kubernetes-preserve-unknown-fields", true}};
    case Type::structure:
      if (!field.built_in.empty()) return typed("object", field.built_in.c_str());
      return field.structure ? struct_schema(schema.structs[*field.structure], schema)
                             : condition_schema();
    default:
      break;
  }
  Value out = typed("string");
  if (!field.enumeration.empty()) out.set("enum", texts(field.enumeration));
  if (!field.pattern.empty()) out.set("pattern", field.pattern);
  return out;
}

// The API applies the defaults of a struct's fields only if the struct exists.
bool needs_empty_default(const Field& field, const Schema& schema) {
  if (!field.is_single_struct() || !field.structure || field.required) return false;
  const auto& inner = schema.structs[*field.structure].fields;
  return std::ranges::none_of(inner, &Field::required) &&
         std::ranges::any_of(inner, [&](const Field& each) {
           return !each.initial.is_null() || needs_empty_default(each, schema);
         });
}

Value field_schema(const Field& field, const Schema& schema) {
  Value out = element_schema(field, schema);
  std::string bound = field.is_number() ? "imum" : "Length";
  if (field.shape == Shape::map) {
    out = Members{{"type", "object"}, {"additionalProperties", out}};
    bound = "Properties";
  } else if (field.shape == Shape::list) {
    out = Members{{"type", "array"}, {"items", out}};
    bound = "Items";
    auto keys = field.list_keys;
    if (field.type == Type::structure && !field.structure && field.built_in.empty())
      keys.assign(1, "type");
    if (!keys.empty()) {
      out.set("x-kubernetes-list-type", "map");
      out.set("x-kubernetes-list-map-keys", texts(keys));
    }
  }
  if (!field.doc.empty()) out.set("description", field.doc);
  if (!field.initial.is_null()) out.set("default", field.initial);
  if (field.min) out.set("min" + bound, *field.min);
  if (field.max) out.set("max" + bound, *field.max);
  Array rules = json::list_at(out, "x-kubernetes-validations");
  rules.insert(rules.end(), field.rules.begin(), field.rules.end());
  if (field.immutable)
    rules.push_back(Members{{"rule", "self == oldSelf"}, {"message", "field is immutable"}});
  if (!rules.empty()) out.set("x-kubernetes-validations", std::move(rules));
  return out;
}

Value struct_schema(const Struct& type, const Schema& schema) {
  Value out = typed("object"), properties = Value::object();
  if (!trim(type.doc).empty()) out.set("description", trim(type.doc));
  if (type.resource)
    properties = Members{
        {"apiVersion", typed("string")}, {"kind", typed("string")}, {"metadata", typed("object")}};
  std::vector<std::string> required;
  for (const Field& field : type.fields) {
    Value property = field_schema(field, schema);
    const bool is_status = type.resource && field.name == "status";
    if (!is_status && needs_empty_default(field, schema)) property.set("default", Value::object());
    properties.set(field.name, std::move(property));
    if (field.required) required.push_back(field.name);
  }
  if (!required.empty()) out.set("required", texts(required));
  out.set("properties", std::move(properties));
  if (!type.rules.empty()) out.set("x-kubernetes-validations", type.rules);
  return out;
}

Value column(const std::string& name, std::string_view type, const std::string& path) {
  return Members{{"name", name}, {"type", type}, {"jsonPath", path}};
}

void add_columns(const Struct& type, const Schema& schema, const std::string& path, Array& out) {
  for (const Field& field : type.fields) {
    const std::string own = path + "." + field.name;
    if (field.structure) add_columns(schema.structs[*field.structure], schema, own, out);
    if (field.column.empty()) continue;
    const Value element = element_schema(field, schema);
    out.push_back(column(field.column,
                         field.type == Type::time ? "date" : element.find("type")->text(), own));
  }
}

Value version_of(const Struct& type, const Schema& schema, bool is_stored) {
  Value out = Members{{"name", type.resource->version}, {"served", true}, {"storage", is_stored}};
  if (std::ranges::count(type.fields, "status", &Field::name) > 0)
    out.set("subresources", Members{{"status", Value::object()}});
  if (!type.resource->scale.empty()) out.find("subresources")->set("scale", type.resource->scale);
  Array columns;
  add_columns(type, schema, "", columns);
  if (!columns.empty()) {
    columns.push_back(column("Age", "date", ".metadata.creationTimestamp"));
    out.set("additionalPrinterColumns", std::move(columns));
  }
  out.set("schema", Members{{"openAPIV3Schema", struct_schema(type, schema)}});
  return out;
}

}  // namespace

json::Value definition_of(const Struct& type, const Schema& schema) {
  const Resource& resource = *type.resource;
  Value names = Members{{"kind", resource.kind},
                        {"listKind", resource.kind + "List"},
                        {"plural", resource.plural},
                        {"singular", to_lower(resource.kind)}};
  if (!resource.short_names.empty()) names.set("shortNames", texts(resource.short_names));
  if (!resource.categories.empty()) names.set("categories", texts(resource.categories));
  Array versions;
  for (const Struct& each : schema.structs)
    if (each.is_version_of(resource))
      versions.push_back(version_of(each, schema, each.name == type.name));
  const Members spec = {{"group", resource.group},
                        {"scope", resource.namespaced ? "Namespaced" : "Cluster"},
                        {"names", names},
                        {"versions", versions}};
  return Members{{"apiVersion", "apiextensions.k8s.io/v1"},
                 {"kind", "CustomResourceDefinition"},
                 {"metadata", Members{{"name", resource.plural + "." + resource.group}}},
                 {"spec", spec}};
}

}  // namespace shoal::sdk::generator
