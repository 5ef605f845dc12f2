#include "schema/custom/schema.hpp"

#include <algorithm>

#include "schema/custom/json_schema.hpp"
#include "schema/custom/limits.hpp"
#include "schema/custom/rule_costs.hpp"
#include "schema/custom/rules.hpp"

namespace shoal::custom {

Node::Node() = default;
Node::~Node() = default;
Node::Node(Node&&) noexcept = default;
Node& Node::operator=(Node&&) noexcept = default;

const Node* Node::field(std::string_view name) const {
  const auto at = std::ranges::lower_bound(
      fields, name, {}, [](const Field& f) -> std::string_view { return f.name; });
  return at != fields.end() && at->name == name ? &at->node : nullptr;
}

const Node* Node::member(std::string_view name) const {
  const Node* known = field(name);
  return known ? known : additional.get();
}

cel::JsonType::Kind Node::cel_kind() const {
  switch (type) {
    case Type::object:
      return additional ? Kind::map : Kind::object;
    case Type::array:
      return Kind::list;
    case Type::integer:
      return Kind::integer;
    case Type::number:
      return Kind::number;
    case Type::boolean:
      return Kind::boolean;
    case Type::string: {
      const std::string_view format = limits ? std::string_view(limits->format) : "";
      if (format == "byte") return Kind::bytes;
      if (format == "date") return Kind::date;
      if (format == "date-time") return Kind::date_time;
      return format == "duration" ? Kind::duration : Kind::text;
    }
    case Type::any:
    case Type::int_or_string:
      return Kind::dynamic;
  }
  return Kind::dynamic;
}

namespace {

Node::Type type_of(const json::Value& schema) {
  if (is_true(schema, "x-kubernetes-int-or-string")) return Node::Type::int_or_string;
  constexpr std::string_view names[] = {"",        "object", "array",  "string",
                                        "integer", "number", "boolean"};
  const auto at = std::ranges::find(names, text_of(schema, "type"));
  return at == std::end(names) ? Node::Type::any : static_cast<Node::Type>(at - std::begin(names));
}

Node compile_node(const json::Value& schema);

std::vector<Node> compile_list(const json::Value& schema, std::string_view key) {
  std::vector<Node> nodes;
  const json::Value* list = schema.find(key);
  if (list && list->is_array())
    for (const json::Value& element : list->elements()) nodes.push_back(compile_node(element));
  return nodes;
}

std::unique_ptr<Node> compile_one(const json::Value& schema, std::string_view key) {
  const json::Value* value = schema.find(key);
  return value && value->is_object() ? std::make_unique<Node>(compile_node(*value)) : nullptr;
}

// Kubernetes enforces a format only for the type that it belongs to.
void compile_format(std::string_view format, Node::Type type, Limits& limits) {
  switch (type) {
    case Node::Type::integer:
      if (format == "int32" || format == "int64") limits.format = format;
      return;
    case Node::Type::number:
      if (format == "float" || format == "double") limits.format = format;
      return;
    case Node::Type::any:
    case Node::Type::string:
    case Node::Type::int_or_string:
      limits.is_formatted = text_format(format);
      if (limits.is_formatted) limits.format = format;
      return;
    case Node::Type::object:
    case Node::Type::array:
    case Node::Type::boolean:
      return;
  }
}

std::unique_ptr<const re2::RE2> compile_pattern(const std::string& pattern) {
  re2::RE2::Options options;
  options.set_log_errors(false);
  return std::make_unique<const re2::RE2>(pattern, options);
}

void compile_limits(const json::Value& schema, Node::Type type, Limits& limits) {
  limits.minimum = number_of(schema, "minimum");
  limits.maximum = number_of(schema, "maximum");
  limits.multiple_of = number_of(schema, "multipleOf");
  limits.exclusive_minimum = is_true(schema, "exclusiveMinimum");
  limits.exclusive_maximum = is_true(schema, "exclusiveMaximum");
  limits.length_min = integer_of(schema, "minLength");
  limits.length_max = integer_of(schema, "maxLength");
  limits.items_min = integer_of(schema, "minItems");
  limits.items_max = integer_of(schema, "maxItems");
  limits.fields_min = integer_of(schema, "minProperties");
  limits.fields_max = integer_of(schema, "maxProperties");
  compile_format(text_of(schema, "format"), type, limits);
  limits.pattern = text_of(schema, "pattern");
  if (!limits.pattern.empty()) limits.regex = compile_pattern(limits.pattern);
  if (const json::Value* allowed = schema.find("enum"); allowed && allowed->is_array())
    limits.allowed = allowed->elements();
  limits.required = texts_of(schema, "required");
  limits.any_of = compile_list(schema, "anyOf");
  limits.one_of = compile_list(schema, "oneOf");
  limits.all_of = compile_list(schema, "allOf");
  limits.none_of = compile_one(schema, "not");
}

bool has_limits(const json::Value& schema) {
  constexpr std::string_view keys[] = {
      "minimum",  "maximum",       "multipleOf",    "minLength", "maxLength", "minItems",
      "maxItems", "minProperties", "maxProperties", "format",    "pattern",   "enum",
      "required", "anyOf",         "oneOf",         "allOf",     "not"};
  return std::ranges::any_of(keys, [&](std::string_view key) { return schema.find(key); });
}

// Sets the properties that say how lists and objects are merged, and which fields are kept.
void compile_extensions(const json::Value& schema, Node& node) {
  const std::string_view list_type = text_of(schema, "x-kubernetes-list-type");
  if (list_type == "set") node.list_type = Node::ListType::set;
  if (list_type == "map") node.list_type = Node::ListType::map;
  node.list_keys = texts_of(schema, "x-kubernetes-list-map-keys");
  node.key_names.assign(node.list_keys.begin(), node.list_keys.end());
  node.atomic_map = text_of(schema, "x-kubernetes-map-type") == "atomic";
  node.preserves_unknown = is_true(schema, "x-kubernetes-preserve-unknown-fields");
  node.embedded = is_true(schema, "x-kubernetes-embedded-resource");
  node.is_resource = node.embedded;
}

// Whether a part of the schema has the property.
bool has_inside(const Node& node, bool Node::* property) {
  return (node.items && (*node.items).*property) ||
         (node.additional && (*node.additional).*property) ||
         std::ranges::any_of(node.fields, [&](const Field& f) { return f.node.*property; });
}

Node compile_node(const json::Value& schema) {
  Node node;
  node.type = type_of(schema);
  node.nullable = is_true(schema, "nullable");
  compile_extensions(schema, node);
  if (const json::Value* value = schema.find("default"); value && !value->is_null())
    node.default_value = std::make_unique<const json::Value>(*value);
  if (const json::Value* fields = schema.find("properties"); fields && fields->is_object()) {
    node.fields.reserve(fields->members().size());
    for (const json::Member& field : fields->members())
      node.fields.push_back({field.key, compile_node(field.value)});
    std::ranges::sort(node.fields, {}, &Field::name);
  }
  node.additional = compile_one(schema, "additionalProperties");
  node.allows_any = is_true(schema, "additionalProperties");
  node.items = compile_one(schema, "items");
  if (has_limits(schema)) {
    node.limits = std::make_unique<Limits>();
    compile_limits(schema, node.type, *node.limits);
  }
  node.rules = compile_rules(schema, node);
  node.has_rules = !node.rules.empty() || has_inside(node, &Node::has_rules);
  node.has_defaults = node.default_value || has_inside(node, &Node::has_defaults);
  estimate_sizes(node);
  return node;
}

}  // namespace

std::shared_ptr<const Schema> Schema::compile(const json::Value& root) {
  auto schema = std::make_shared<Schema>();
  schema->root_ = compile_node(root);
  schema->root_.is_resource = true;
  return schema;
}

}  // namespace shoal::custom
