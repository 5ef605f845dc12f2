#include "actors/controllers/sdk/definition.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/external/reviews.hpp"

namespace shoal::sdk {
namespace {

constexpr const char* quantity_pattern =
    R"(^[+-]?([0-9]+(\.[0-9]*)?|\.[0-9]+)([KMGTPE]i|[numkMGTPE]|[eE][+-]?[0-9]+)?$)";

void add_properties(const schema::Struct& type, json::Value& out);

json::Value schema_of_element(const schema::Field& field) {
  using schema::Type;
  switch (field.type) {
    case Type::boolean:
      return json::Members{{"type", "boolean"}};
    case Type::int32:
      return json::Members{{"type", "integer"}, {"format", "int32"}};
    case Type::int64:
      return json::Members{{"type", "integer"}, {"format", "int64"}};
    case Type::int_or_string:
      return json::Members{{"x-kubernetes-int-or-string", true}};
    case Type::quantity:
      return json::Members{{"x-kubernetes-int-or-string", true}, {"pattern", quantity_pattern}};
    case Type::structure:
      break;
    default:
      return json::Members{{"type", "string"}};
  }
  json::Value out = json::Members{{"type", "object"}};
  add_properties(*field.structure, out);
  return out;
}

// Descriptions are left out, because they would make the definition too large for kubectl apply.
void add_properties(const schema::Struct& type, json::Value& out) {
  json::Members properties;
  json::Array required;
  for (const schema::Field& field : type.fields) {
    if (&type == &meta::ObjectMeta::descriptor() && field.name != "name" &&
        field.name != "labels" && field.name != "annotations")
      continue;
    json::Value property = schema_of_element(field);
    if (field.shape == schema::Shape::list)
      property = json::Members{{"type", "array"}, {"items", property}};
    if (field.shape == schema::Shape::map)
      property = json::Members{{"type", "object"}, {"additionalProperties", property}};
    properties.push_back({std::string(field.name), std::move(property)});
    if (field.required && field.default_json.empty()) required.emplace_back(field.name);
  }
  out.set("properties", std::move(properties));
  if (!required.empty()) out.set("required", std::move(required));
}

void expand_built_in(json::Value& node) {
  if (node.is_array())
    for (auto& element : node.elements()) expand_built_in(element);
  if (!node.is_object()) return;
  for (auto& member : node.members()) expand_built_in(member.value);
  for (const auto* type :
       {&core::PodSpec::descriptor(), &core::PodTemplateSpec::descriptor(),
        &core::Container::descriptor(), &core::ResourceRequirements::descriptor()}) {
    if (json::text_at(node, "format") != type->name) continue;
    node.erase("format");
    node.set("title", type->name);
    add_properties(*type, node);
  }
}

bool needs_conversions(const json::Value& definition) {
  return json::list_at(definition, {"spec", "versions"}).size() > 1 &&
         json::at(definition, {"spec", "conversion"}).is_null();
}

}  // namespace

bool has_reviews(const external::Description& description) {
  return description.sets_defaults || description.validates ||
         needs_conversions(json::parse_or_null(description.definition));
}

json::Value complete_definition(const external::Description& description) {
  json::Value definition = json::parse_or_null(description.definition);
  expand_built_in(definition);
  if (needs_conversions(definition)) {
    const json::Members client = {{"url", external::review_url(description.name, "convert")}};
    const json::Members webhook = {{"conversionReviewVersions", json::Array(1, "v1")},
                                   {"clientConfig", client}};
    definition.find("spec")->set("conversion",
                                 json::Members{{"strategy", "Webhook"}, {"webhook", webhook}});
  }
  json::Value annotations = json::at(definition, {"metadata", "annotations"});
  if (description.sets_defaults) annotations.set(external::defaulted_by, description.name);
  if (description.validates) annotations.set(external::validated_by, description.name);
  if (auto* metadata = definition.find("metadata"); metadata && !annotations.is_null())
    metadata->set("annotations", std::move(annotations));
  return definition;
}

}  // namespace shoal::sdk
