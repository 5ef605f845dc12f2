#include "tools/sdk/cpp/generator/schema.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <set>

#include "schema/base/text.hpp"

namespace shoal::sdk::generator {
namespace {

using schema::Shape;
using schema::Type;

bool is_text(const Field& field) {
  return field.type == Type::text && field.shape == Shape::single;
}

// Returns the number that `min` and `max` limit.
double measure(const json::Value& value) {
  if (value.is_integer()) return static_cast<double>(value.integer());
  if (!value.is_text()) return value.number();
  return static_cast<double>(
      std::ranges::count_if(value.text(), [](char byte) { return (byte & 0xc0) != 0x80; }));
}

Status check_bounds(const Field& field, const std::string& where) {
  if (!field.min && !field.max) return {};
  const bool is_length = field.shape != Shape::single || is_text(field);
  if (!is_length && !field.is_number())
    return refusal(where, "$Shoal.min and $Shoal.max are for numbers, Text, lists and maps");
  if (field.min && field.max && *field.min > *field.max)
    return refusal(where, "$Shoal.min is greater than $Shoal.max");
  if (is_length && (field.min.value_or(0) < 0 || field.max.value_or(0) < 0))
    return refusal(where, "a length cannot be negative");
  if (field.initial.is_null()) return {};
  const double value = measure(field.initial);
  if ((field.min && value < double(*field.min)) || (field.max && value > double(*field.max)))
    return refusal(where, "the default is outside of $Shoal.min and $Shoal.max");
  return {};
}

Status check_pattern(const Field& field, const std::string& where) {
  if (field.pattern.empty()) return {};
  if (!is_text(field)) return refusal(where, "$Shoal.pattern is for Text");
  const RE2 pattern(field.pattern, RE2::Quiet);
  if (!pattern.ok()) return refusal(where, "the pattern is invalid: " + pattern.error());
  if (field.initial.is_text() && !RE2::PartialMatch(field.initial.text(), pattern))
    return refusal(where, "the default does not match the pattern");
  return {};
}

Status check_list_keys(const Field& field, const Schema& schema, const std::string& where) {
  if (field.list_keys.empty()) return {};
  if (field.shape != Shape::list || !field.structure)
    return refusal(where, "$Shoal.listMap is for a list of your own structs");
  const auto& inner = schema.structs[*field.structure].fields;
  for (const auto& name : field.list_keys) {
    const auto key = std::ranges::find(inner, name, &Field::name);
    if (key == inner.end() || key->shape != Shape::single || key->type == Type::structure ||
        (!key->required && key->initial.is_null()))
      return refusal(where, "the key " + name +
                                " must be a plain field of the elements, and be required or have a "
                                "default");
  }
  return {};
}

bool has_column(const Struct& type, const Schema& schema) {
  return std::ranges::any_of(type.fields, [&](const Field& field) {
    return !field.column.empty() ||
           (field.structure && has_column(schema.structs[*field.structure], schema));
  });
}

Status check_column(const Field& field, const Schema& schema, const std::string& where) {
  if (field.shape != Shape::single && field.structure &&
      has_column(schema.structs[*field.structure], schema))
    return refusal(where, "a field inside a list or map cannot be a column");
  const bool fits = field.is_number() || field.type == Type::boolean || field.type == Type::text ||
                    field.type == Type::time;
  if (!field.column.empty() && (!fits || field.shape != Shape::single))
    return refusal(where, "$Shoal.column is for a number, Bool, Text or Shoal.Time");
  return {};
}

// `path` is like .spec.replicas. Returns null unless it leads to a single value.
const Field* field_at(const Struct* type, const Schema& schema, std::string_view path) {
  const Field* field = nullptr;
  for (const auto name : split_at(path.substr(1), '.')) {
    if (!type) return nullptr;
    const auto found = std::ranges::find(type->fields, name, &Field::name);
    if (found == type->fields.end() || found->shape != Shape::single) return nullptr;
    field = &*found;
    type = field->structure ? &schema.structs[*field->structure] : nullptr;
  }
  return field;
}

Status check_scale(const Struct& type, const Schema& schema, const std::string& where) {
  for (const auto& [key, path] : type.resource->scale) {
    const std::string part = key == "specReplicasPath" ? ".spec" : ".status";
    const bool is_selector = key == "labelSelectorPath";
    const Field* field =
        path.text().starts_with(part + ".") ? field_at(&type, schema, path.text()) : nullptr;
    if (!field || field->type != (is_selector ? Type::text : Type::int32))
      return refusal(where, "$Shoal.scale needs a field of the type " +
                                std::string(is_selector ? "Text" : "Int32") + " below " + part +
                                ", and " + path.text() + " is not one");
  }
  return {};
}

Status check_versions(const Resource& own, const Schema& schema, const std::string& where) {
  for (const Struct& type : schema.structs) {
    if (!type.is_version_of(own)) continue;
    const Resource& other = *type.resource;
    if (other.version == own.version)
      return refusal(where, type.name + " has the same kind and version");
    if (other.plural != own.plural || other.namespaced != own.namespaced ||
        other.foreign != own.foreign)
      return refusal(where,
                     "plural, clusterScoped and foreign must be the same as in " + type.name);
  }
  return {};
}

Status check_resource(const Struct& type, const std::string& where) {
  const Resource& resource = *type.resource;
  const std::string label = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  if (!RE2::FullMatch(resource.group, label + "(\\." + label + ")+"))
    return refusal(where, "the group must be a domain with a dot, such as example.com");
  if (!RE2::FullMatch(resource.kind, "[A-Z][A-Za-z0-9]*"))
    return refusal(where, "the kind must be a name in CamelCase");
  std::vector<std::string> names = {resource.version, resource.plural};
  names.insert(names.end(), resource.short_names.begin(), resource.short_names.end());
  names.insert(names.end(), resource.categories.begin(), resource.categories.end());
  for (const auto& name : names)
    if (!RE2::FullMatch(name, "[a-z]([-a-z0-9]{0,61}[a-z0-9])?"))
      return refusal(where, "\"" + name + "\" must be a DNS label that begins with a letter");
  for (const Field& field : type.fields) {
    for (const auto& name : {field.name, field.member})
      if (name == "apiVersion" || name == "kind" || name == "metadata")
        return refusal(where + "." + name, "every resource has this field; remove it");
    if (field.name == "status" && (!field.is_single_struct() || !field.structure || field.required))
      return refusal(where + ".status", "the status must be a struct, and cannot be required");
  }
  return {};
}

}  // namespace

Status refusal(const std::string& where, const std::string& why) {
  return Status(Code::invalid, where + ": " + why);
}

Status check_field(const Field& field, const Schema& schema, const std::string& where) {
  if (field.name.empty()) return refusal(where, "$Shoal.json needs a name");
  if (field.required && !field.initial.is_null())
    return refusal(where, "a field with a default is never missing; remove $Shoal.required");
  if (field.initial.is_text() && !field.enumeration.empty() &&
      std::ranges::count(field.enumeration, field.initial.text()) == 0)
    return refusal(where, "the default is not listed in $Shoal.enum");
  for (const Status& status :
       {check_bounds(field, where), check_pattern(field, where),
        check_list_keys(field, schema, where), check_column(field, schema, where)})
    if (!status.ok()) return status;
  return {};
}

Status check_struct(const Struct& type, const Schema& schema, const std::string& where) {
  std::set<std::string> names;
  for (const Field& field : type.fields)
    if (!names.insert(field.name).second)
      return refusal(where, "two fields have the name " + field.name + " in JSON");
  if (!type.resource) return {};
  SHOAL_TRY(check_resource(type, where));
  SHOAL_TRY(check_scale(type, schema, where));
  return check_versions(*type.resource, schema, where);
}

}  // namespace shoal::sdk::generator
