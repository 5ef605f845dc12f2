#include "schema/kinds/custom/custom_behaviour.hpp"

#include <algorithm>

#include "schema/base/json/extent.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/custom/schema.hpp"
#include "schema/kinds/apiextensions/custom.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::custom {
namespace {

const CustomKind& custom_of(const schema::Kind& kind) {
  return static_cast<const CustomKind&>(kind);
}

json::Value parsed(const api::Json& text) {
  if (text.is_zero()) return {};
  auto value = json::parse(text.text());
  return value.ok() ? std::move(*value) : json::Value();
}

// Everything but the metadata.
json::Value content_of(const CustomResource& object) {
  json::Value content = json::Value::object();
  if (!object.otherMembers.is_zero()) content = parsed(object.otherMembers);
  if (!object.spec.is_zero()) content.set("spec", parsed(object.spec));
  if (!object.status.is_zero()) content.set("status", parsed(object.status));
  return content;
}

// Kubernetes prints the fields of custom resources in alphabetical order. Equal objects therefore
// have the same text, whatever the order was in which a client sent the fields.
void sort_members(json::Value& value) {
  if (value.is_array())
    for (json::Value& element : value.elements()) sort_members(element);
  if (!value.is_object()) return;
  for (json::Member& member : value.members()) sort_members(member.value);
  std::ranges::sort(value.members(), {}, &json::Member::key);
}

api::Json taken(json::Value& content, std::string_view member) {
  const json::Value* found = content.find(member);
  if (!found) return {};
  api::Json text = api::Json::trusted(json::print(*found));
  content.erase(member);
  return text;
}

void set_content(CustomResource& object, json::Value content) {
  sort_members(content);
  object.spec = taken(content, "spec");
  object.status = taken(content, "status");
  const bool others = content.is_object() && !content.members().empty();
  object.otherMembers = others ? api::Json::trusted(json::print(content)) : api::Json();
}

json::Value tree_of(const schema::Kind& kind, const schema::Box& object) {
  json::Writer out(2048);
  schema::encode_json_object({kind.api_version, kind.kind, {}}, object.type(), object.get(), out);
  auto tree = json::parse(out.view());
  return tree.ok() ? std::move(*tree) : json::Value::object();
}

void prune_object(const schema::Kind& kind, schema::Box& object, std::vector<std::string>& errors) {
  auto& resource = object.as<CustomResource>();
  json::Value content = content_of(resource);
  prune(content, *custom_of(kind).schema, &errors);
  set_content(resource, std::move(content));
}

void default_object(const schema::Kind& kind, schema::Box& object) {
  if (!custom_of(kind).schema->root().has_defaults) return;
  auto& resource = object.as<CustomResource>();
  json::Value content = content_of(resource);
  apply_defaults(content, *custom_of(kind).schema);
  set_content(resource, std::move(content));
}

// An update changes either the status or the rest, if the status is a subresource.
Part changed_part(const schema::Kind& kind, const CustomResource& object,
                  const CustomResource& old) {
  return kind.has_status && !(object.status == old.status) ? Part::status : Part::object;
}

void validate_object(const schema::Kind& kind, const schema::Box& object, const schema::Box* old,
                     std::vector<Cause>& errors) {
  const CustomKind& custom = custom_of(kind);
  const ScalePaths* scale = custom.scale ? &*custom.scale : nullptr;
  const json::Value tree = tree_of(kind, object);
  if (!old) return validate(tree, nullptr, *custom.schema, errors, Part::object, scale);
  const json::Value old_tree = tree_of(kind, *old);
  const Part part = changed_part(kind, object.as<CustomResource>(), old->as<CustomResource>());
  validate(tree, &old_tree, *custom.schema, errors, part, scale);
}

bool has_null(const json::Value& value) {
  if (value.is_array()) return std::ranges::any_of(value.elements(), has_null);
  if (!value.is_object()) return value.is_null();
  return std::ranges::any_of(value.members(), has_null, &json::Member::value);
}

bool has_embedded(const Node& node) {
  return node.embedded || (node.items && has_embedded(*node.items)) ||
         (node.additional && has_embedded(*node.additional)) ||
         std::ranges::any_of(node.fields, has_embedded, &Field::node);
}

void write_cells_of(const schema::Kind& kind, const schema::Box& object, const AgeFormatter& ages,
                    json::Writer& out) {
  const CustomKind& custom = custom_of(kind);
  const json::Value tree = tree_of(kind, object);
  constexpr size_t row_max_bytes = 4u << 20;  // each column can repeat the whole object
  size_t bytes = 0;
  for (size_t i = 0; i < custom.column_list.size(); ++i) {
    const std::string_view type = custom.column_list[i].type;
    const json::Value cell =
        bytes > row_max_bytes ? json::Value() : printer_cell(tree, custom.cells[i], type);
    bytes += json::weight_of(cell);
    if (type != "date" || cell.is_null()) {
      out.value(cell);
      continue;
    }
    const auto time = api::Time::parse(cell.text_or_empty());
    out.text(time.ok() ? ages(*time) : "<invalid>");
  }
}

}  // namespace

Status check_decodable(const schema::Kind& kind, const schema::Box& object) {
  const Schema& schema = *custom_of(kind).schema;
  if (!has_embedded(schema.root())) return {};
  const auto error = find_malformed(content_of(object.as<CustomResource>()), schema);
  return error ? Status(Code::bad_request, error->field + ": " + error->message) : Status();
}

std::vector<Cause> validate_applied(const schema::Kind& kind, json::Value applied,
                                    const schema::Box* old, bool of_status) {
  if (!has_null(applied)) return {};
  const json::Value old_tree = old ? tree_of(kind, *old) : json::Value::object();
  if (kind.has_status && !of_status) {
    applied.erase("status");
    if (const json::Value* status = old_tree.find("status")) applied.set("status", *status);
  }
  applied.set("apiVersion", json::Value(kind.api_version));
  applied.set("kind", json::Value(kind.kind));
  const Schema& schema = *custom_of(kind).schema;
  apply_defaults(applied, schema);
  std::vector<Cause> causes;
  validate(applied, old ? &old_tree : nullptr, schema, causes,
           of_status ? Part::status : Part::object);
  const auto is_null = [](const Cause& cause) {
    return cause.reason == "FieldValueTypeInvalid" && cause.message.ends_with("\"null\"") &&
           !cause.field.starts_with("metadata");
  };
  return std::ranges::any_of(causes, is_null) ? causes : std::vector<Cause>();
}

const Behaviour& custom_behaviour() {
  static const Behaviour behaviour{.prune = prune_object,
                                   .apply_defaults = default_object,
                                   .validate = validate_object,
                                   .write_cells = write_cells_of};
  return behaviour;
}

}  // namespace shoal::custom
