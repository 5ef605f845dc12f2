#include "schema/custom/definition.hpp"

#include <algorithm>
#include <set>

#include "schema/cel/regex.hpp"
#include "schema/custom/field_path.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/custom/schema_checks.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

using json::Value;

// Whether a keyword occurs that no structural schema may have. check_keywords() reports it.
bool has_unsupported(const Value& schema) {
  for (const char* key : {"id", "$schema", "$ref", "patternProperties", "dependencies",
                          "additionalItems", "definitions"})
    if (schema.find(key)) return true;
  const Value* keeps = schema.find("x-kubernetes-preserve-unknown-fields");
  const Value* items = schema.find("items");
  if ((keeps && *keeps == Value(false)) || (items && items->is_array())) return true;
  for (const char* key : {"items", "additionalProperties", "not"})
    if (const Value* nested = schema_of(schema, key); nested && has_unsupported(*nested))
      return true;
  for (const char* key : {"allOf", "anyOf", "oneOf"})
    if (std::ranges::any_of(list_of(schema, key), has_unsupported)) return true;
  return std::ranges::any_of(members_of(schema, "properties"),
                             [](const json::Member& p) { return has_unsupported(p.value); });
}

// The properties that make the other checks of a schema expensive. Each of their errors repeats its
// path.
struct SchemaCost {
  static constexpr int64_t patterns_max = 2'000'000;
  static constexpr size_t path_max_bytes = 4096;

  int64_t patterns = 0;  // the sum of cel::Regex::cost()
  size_t longest_path_bytes = 0;

  void add(const Value& schema, size_t path_bytes) {
    longest_path_bytes = std::max(longest_path_bytes, path_bytes);
    if (const std::string_view pattern = text_of(schema, "pattern");
        patterns <= patterns_max && !pattern.empty())
      patterns += cel::Regex(pattern).cost();
    for (const char* key : {"items", "additionalProperties", "not"})
      if (const Value* nested = schema_of(schema, key)) add(*nested, path_bytes);
    for (const char* key : {"allOf", "anyOf", "oneOf"})
      for (const Value& nested : list_of(schema, key)) add(nested, path_bytes);
    for (const json::Member& property : members_of(schema, "properties"))
      add(property.value, path_bytes + property.key.size());
  }
};

// The schema of the status is taken out of the root's properties, so that the root may only have
// keywords that do not concern the status.
void check_root_with_status(const Value& schema, const Path& path, CheckResult& outcome) {
  constexpr std::string_view allowed[] = {"description",
                                          "type",
                                          "format",
                                          "title",
                                          "maximum",
                                          "exclusiveMaximum",
                                          "minimum",
                                          "pattern",
                                          "exclusiveMinimum",
                                          "maxLength",
                                          "minLength",
                                          "maxItems",
                                          "minItems",
                                          "uniqueItems",
                                          "multipleOf",
                                          "required",
                                          "items",
                                          "properties",
                                          "externalDocs",
                                          "example",
                                          "x-kubernetes-preserve-unknown-fields",
                                          "x-kubernetes-validations"};
  const std::string_view type = text_of(schema, "type");
  if (!type.empty() && type != "object")
    return outcome.add(schema::invalid(path.field("type").in_brackets(), schema::quoted(type),
                                       "only \"object\" is allowed as the type at the root of the "
                                       "schema if the status subresource is enabled"));
  for (const json::Member& member : schema.members())
    if (std::ranges::find(allowed, member.key) == std::end(allowed))
      return outcome.add(schema::invalid(
          path.in_brackets(), shown(schema),
          "only [Description Type Format Title Maximum ExclusiveMaximum Minimum ExclusiveMinimum "
          "MaxLength MinLength Pattern MaxItems MinItems UniqueItems MultipleOf Required Items "
          "Properties ExternalDocs Example XPreserveUnknownFields XValidations] fields are allowed "
          "at the root of the schema if the status subresource is enabled"));
}

}  // namespace

std::vector<Cause> validate_schema(const Value& schema, const std::string& path, bool has_status) {
  SchemaCost cost;
  cost.add(schema, 0);
  if (cost.longest_path_bytes > SchemaCost::path_max_bytes)
    return {schema::forbidden(
        path, "the names on the path to a property may have at most 4096 bytes together")};
  if (cost.patterns > SchemaCost::patterns_max)
    return {schema::forbidden(path,
                              "the patterns of the schema are too large together; use maxLength in "
                              "place of large repeat counts")};
  const Path root(path);
  CheckResult outcome;
  if (has_status) check_root_with_status(schema, root, outcome);
  if (is_true(schema, "nullable"))
    outcome.add(schema::forbidden(path + ".nullable", "nullable cannot be true at the root"));
  const bool structural = !has_unsupported(schema);
  const auto compiled = Schema::compile(schema);
  CheckResult structure;
  if (structural) check_structure(schema, root, structure);
  if (structural && structure.ok()) check_defaults(schema, compiled->root(), root, structure);
  const bool has_types = structural && structure.ok();
  outcome.merge(std::move(structure));
  CheckResult keywords;
  check_keywords(schema, root, keywords);
  check_rule_texts(schema, compiled->root(), root, keywords);
  if (has_types) check_rule_expressions(schema, compiled->root(), root, keywords);
  outcome.merge(std::move(keywords));
  if (outcome.ok() && !structural)
    outcome.add(schema::invalid(path, "\"\"", "OpenAPIV3Schema 'schema' is not supported"));
  return std::move(outcome.causes);
}

std::vector<Cause> validate_selectable_fields(const std::vector<std::string>& json_paths,
                                              const Value& schema, const std::string& path) {
  constexpr size_t selectable_max = 8;
  const auto compiled = Schema::compile(schema);
  std::vector<Cause> causes;
  std::set<std::string> seen;
  for (size_t i = 0; i < json_paths.size() && causes.size() < causes_max; ++i) {
    const std::string place = path + "[" + std::to_string(i) + "].jsonPath";
    const std::string quoted = schema::quoted(json_paths[i]);
    const auto refuse = [&](const std::string& words) {
      causes.push_back(schema::invalid(place, quoted, words));
    };
    if (json_paths[i].empty()) {
      causes.push_back(schema::required(place));
      continue;
    }
    const FieldPath found = find_field(compiled->root(), json_paths[i], false);
    if (!found.node) {
      refuse("is an invalid path: " + found.error);
      continue;
    }
    if (found.text.substr(0, found.text.find('.')) == "metadata")
      refuse("must not point to fields in metadata");
    const Node::Type type = found.node->type;
    if (type != Node::Type::string && type != Node::Type::boolean && type != Node::Type::integer)
      refuse(
          "must point to a field of type string, boolean or integer. Enum string fields and "
          "strings "
          "with formats are allowed.");
    if (!seen.insert(found.text).second) causes.push_back(schema::duplicate(place, quoted));
  }
  if (seen.size() > selectable_max)
    causes.push_back(schema::too_many(path, seen.size(), selectable_max));
  return causes;
}

}  // namespace shoal::custom
