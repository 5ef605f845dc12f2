// Embedded Kubernetes objects (x-kubernetes-embedded-resource), such as those of a template.

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/custom/checks.hpp"
#include "schema/custom/json_schema.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

// Returns the text of a required field, or nullptr after an error.
const std::string* required_text(const json::Value& object, const Path& path,
                                 CheckResult& outcome) {
  const std::string field = path.in_brackets();
  const json::Value* value = object.find(path.name());
  if (!value)
    outcome.add(schema::required(field));
  else if (!value->is_text())
    outcome.add(schema::invalid(field, shown(*value), "must be a string"));
  else if (value->text().empty())
    outcome.add(schema::invalid(field, "\"\"", "must not be empty"));
  else
    return &value->text();
  return nullptr;
}

void check_kind(const std::string& kind, const Path& path, CheckResult& outcome) {
  for (const std::string& words : schema::check_dns1035_label(to_lower(kind)))
    outcome.add(schema::invalid(path.in_brackets(), schema::quoted(kind),
                                "may have mixed case, but should otherwise match: " + words));
}

void check_labels(const json::Value& labels, const Path& path, CheckResult& outcome) {
  if (!labels.is_object()) return;
  for (const json::Member& label : labels.members()) {
    if (outcome.is_full()) return;
    for (const std::string& words : schema::check_label_key(label.key))
      outcome.add(schema::invalid(path.in_brackets(), schema::quoted(label.key), words));
    for (const std::string& words : schema::check_label_value(label.value.text_or_empty()))
      outcome.add(schema::invalid(path.in_brackets(), shown(label.value), words));
  }
}

void check_field_types(const json::Value& metadata, const Path& path, CheckResult& outcome) {
  const auto require_text = [&](const json::Value* value, const Path& place) {
    if (value && !value->is_text() && !value->is_null())
      outcome.add(schema::invalid(place.in_brackets(), shown(*value), "must be a string"));
  };
  for (const char* field : {"name", "generateName", "namespace"})
    require_text(metadata.find(field), path.field(field));
  for (const char* field : {"labels", "annotations"}) {
    if (const json::Value* map = metadata.find(field); map && !map->is_object() && !map->is_null())
      outcome.add(
          schema::invalid(path.field(field).in_brackets(), shown(*map), "must be an object"));
    for (const json::Member& member : members_of(metadata, field))
      if (!outcome.is_full()) require_text(&member.value, path.field(field).key(member.key));
  }
}

void check_metadata(const json::Value& metadata, const Path& path, CheckResult& outcome) {
  if (!metadata.is_object())
    return outcome.add(schema::invalid(path.in_brackets(), shown(metadata), "must be an object"));
  check_field_types(metadata, path, outcome);
  const auto check = [&](std::string_view field, std::string_view text, auto format) {
    if (text.empty()) return;
    for (const std::string& words : format(text))
      outcome.add(schema::invalid(path.field(field).in_brackets(), schema::quoted(text), words));
  };
  if (const auto prefix = text_of(metadata, "generateName"); prefix != "." && prefix != "..")
    check("generateName", prefix, schema::check_path_segment);
  check("name", text_of(metadata, "name"), schema::check_path_segment);
  check("namespace", text_of(metadata, "namespace"), schema::check_dns1123_label);
  if (const auto generation = integer_of(metadata, "generation"); generation && *generation < 0)
    outcome.add(schema::invalid(path.field("generation").in_brackets(), std::to_string(*generation),
                                "must be greater than or equal to 0"));
  if (const json::Value* labels = metadata.find("labels"))
    check_labels(*labels, path.field("labels"), outcome);
  for (const json::Member& annotation : members_of(metadata, "annotations"))
    if (!outcome.is_full())
      check("annotations", annotation.key,
            [](std::string_view key) { return schema::check_qualified_name(to_lower(key)); });
  const json::Array& owners = list_of(metadata, "ownerReferences");
  for (size_t i = 0; i < owners.size() && !outcome.is_full(); ++i)
    for (const char* field : {"apiVersion", "kind", "name", "uid"})
      if (text_of(owners[i], field).empty())
        outcome.add(
            schema::required(path.field("ownerReferences").index(i).field(field).in_brackets(),
                             "must not be empty"));
  for (const json::Value& finalizer : list_of(metadata, "finalizers"))
    if (!outcome.is_full())
      check("finalizers", finalizer.text_or_empty(), schema::check_qualified_name);
}

void check_object(const json::Value& object, const Path& path, CheckResult& outcome) {
  if (const std::string* version = required_text(object, path.field("apiVersion"), outcome);
      version && std::ranges::count(*version, '/') > 1)
    outcome.add(schema::invalid(path.field("apiVersion").in_brackets(), schema::quoted(*version),
                                "unexpected GroupVersion string: " + *version));
  if (const std::string* kind = required_text(object, path.field("kind"), outcome))
    check_kind(*kind, path.field("kind"), outcome);
  if (const json::Value* metadata = object.find("metadata"))
    check_metadata(*metadata, path.field("metadata"), outcome);
}

}  // namespace

void check_embedded(const json::Value& value, const Node& node, const Path& path,
                    CheckResult& outcome) {
  if (outcome.is_full()) return;
  if (value.is_array() && node.items) {
    for (size_t i = 0; i < value.elements().size(); ++i)
      check_embedded(value.elements()[i], *node.items, path.index(i), outcome);
  } else if (value.is_object()) {
    if (node.embedded) check_object(value, path, outcome);
    for (const json::Member& member : value.members()) {
      const Node* known = node.member(member.key);
      if (!known) continue;
      const bool listed = known != node.additional.get();
      check_embedded(member.value, *known, listed ? path.field(member.key) : path.key(member.key),
                     outcome);
    }
  }
}

}  // namespace shoal::custom
