#include "actors/api/openapi/swagger_document.hpp"

#include <algorithm>

#include "actors/api/openapi/schemas.hpp"
#include "schema/base/json/lookup.hpp"

namespace shoal::api {
namespace {

using json::Value;

constexpr std::string_view definition_prefix = "#/definitions/";
constexpr std::string_view keeps_unknown = "x-kubernetes-preserve-unknown-fields";

bool is_set(const Value& schema, std::string_view key) {
  const Value* value = schema.find(key);
  return value && *value == Value(true);
}

// OpenAPI 3 writes a reference with a description as allOf with one element.
void take_reference(Value& schema) {
  const Value* all = schema.find("allOf");
  if (all && all->is_array() && all->elements().size() == 1)
    if (const Value* reference = all->elements()[0].find("$ref"))
      schema.set("$ref", Value(*reference));
  Value* reference = schema.find("$ref");
  if (reference && reference->text_or_empty().starts_with(schema_prefix))
    *reference = std::string(definition_prefix) + reference->text().substr(schema_prefix.size());
}

// Whether the schema accepts several scalar types, one of which is text.
bool is_mixed(const Value& schema) {
  const Value* one = schema.find("oneOf");
  return one && one->is_array() && std::ranges::any_of(one->elements(), [](const Value& type) {
           return json::at(type, "type").text_or_empty() == "string";
         });
}

// Fields that may be null cannot be described, so they are not required either.
void relax_required(Value& schema) {
  Value* required = schema.find("required");
  const Value* properties = schema.find("properties");
  if (!required || !required->is_array()) return;
  std::erase_if(required->elements(), [&](const Value& name) {
    const Value* property = properties ? properties->find(name.text_or_empty()) : nullptr;
    return property && is_set(*property, "nullable");
  });
  const Value* additional = schema.find("additionalProperties");
  const bool any_null = additional && is_set(*additional, "nullable");
  if (any_null || required->elements().empty()) schema.erase("required");
}

void relax_type(Value& schema) {
  const bool nullable = is_set(schema, "nullable"), keeps = is_set(schema, keeps_unknown);
  schema.erase("nullable");
  if (nullable || keeps) {
    schema.erase("items");
    schema.erase("properties");
  }
  const std::string_view type = json::at(schema, "type").text_or_empty();
  const bool list_of_any = type == "array" && !schema.find("items");
  if (nullable || list_of_any || (keeps && type == "object")) schema.erase("type");
}

void convert_schema(Value& schema) {
  if (!schema.is_object()) return;
  take_reference(schema);
  const bool mixed = is_mixed(schema);
  for (const char* key : {"default", "allOf", "anyOf", "oneOf", "not"}) schema.erase(key);
  if (mixed) schema.set("type", "string");
  relax_required(schema);
  relax_type(schema);
  for (const char* key : {"items", "additionalProperties"})
    if (Value* nested = schema.find(key)) convert_schema(*nested);
  if (Value* properties = schema.find("properties"); properties && properties->is_object())
    for (json::Member& property : properties->members()) convert_schema(property.value);
}

// A kind whose objects keep unknown fields at the top level has only its name.
void convert_definition(Value& schema) {
  const Value* names = schema.find("x-kubernetes-group-version-kind");
  if (!is_set(schema, keeps_unknown) || !names) return convert_schema(schema);
  Value open = Value::object();
  open.set("type", "object");
  open.set("x-kubernetes-group-version-kind", Value(*names));
  schema = std::move(open);
}

// Removes the content of a request or response. Returns its schema and media types.
struct Content {
  Value schema;
  Value media = Value::array();
};
Content take_content(Value& owner) {
  Content taken;
  Value* content = owner.find("content");
  if (!content || !content->is_object()) return taken;
  for (json::Member& type : content->members()) {
    taken.media.elements().emplace_back(type.key);
    if (Value* schema = type.value.find("schema")) taken.schema = std::move(*schema);
  }
  owner.erase("content");
  convert_schema(taken.schema);
  return taken;
}

void convert_parameters(Value& owner) {
  Value* parameters = owner.find("parameters");
  if (!parameters || !parameters->is_array()) return;
  for (Value& parameter : parameters->elements()) {
    Value* schema = parameter.find("schema");
    if (!schema || !schema->is_object()) continue;
    const json::Members members = std::move(schema->members());
    parameter.erase("schema");
    for (const json::Member& member : members) parameter.set(member.key, member.value);
  }
}

void convert_operation(std::string_view method, Value& operation) {
  convert_parameters(operation);
  Value consumes(json::Array{Value("*/*")});
  if (Value* body = operation.find("requestBody")) {
    Content content = take_content(*body);
    Value parameter = Value::object();
    parameter.set("name", "body");
    parameter.set("in", "body");
    if (method != "delete") parameter.set("required", true);
    parameter.set("schema", std::move(content.schema));
    consumes = std::move(content.media);
    operation.erase("requestBody");
    operation.find("parameters")->elements().push_back(std::move(parameter));
  }
  Value produces = Value::array();
  if (Value* responses = operation.find("responses"); responses && responses->is_object())
    for (json::Member& response : responses->members()) {
      Content content = take_content(response.value);
      if (content.schema.is_object()) response.value.set("schema", std::move(content.schema));
      produces = std::move(content.media);
    }
  operation.set("consumes", std::move(consumes));
  operation.set("produces", std::move(produces));
  operation.set("schemes", Value(json::Array{Value("https")}));
}

void convert_path(Value& path) {
  if (!path.is_object()) return;
  convert_parameters(path);
  for (json::Member& member : path.members())
    if (member.key != "parameters") convert_operation(member.key, member.value);
}

}  // namespace

SwaggerPart swagger_part(Value document) {
  SwaggerPart part;
  if (Value* paths = document.find("paths")) part.paths = std::move(*paths);
  Value* components = document.find("components");
  if (Value* schemas = components ? components->find("schemas") : nullptr)
    part.definitions = std::move(*schemas);
  for (json::Member& path : part.paths.members()) convert_path(path.value);
  for (json::Member& type : part.definitions.members()) convert_definition(type.value);
  return part;
}

}  // namespace shoal::api
