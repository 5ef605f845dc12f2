// Embedded Kubernetes objects (x-kubernetes-embedded-resource), such as those of a template.

#include <algorithm>

#include "schema/custom/checks.hpp"
#include "schema/model/walk/names.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

// Returns the text of a required field, or nullptr after an error.
const std::string* required_text(const json::Value& object, const Path& path, Outcome& outcome) {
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

void check_kind(const std::string& kind, const Path& path, Outcome& outcome) {
  std::string lower = kind;
  std::ranges::transform(lower, lower.begin(), [](char c) {
    return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
  });
  for (const std::string& words : schema::check_dns1035_label(lower))
    outcome.add(schema::invalid(path.in_brackets(), schema::quoted(kind),
                                "may have mixed case, but should otherwise match: " + words));
}

void check_labels(const json::Value& labels, const Path& path, Outcome& outcome) {
  if (!labels.is_object()) return;
  for (const json::Member& label : labels.members()) {
    if (outcome.is_full()) return;
    for (const std::string& words : schema::check_label_key(label.key))
      outcome.add(schema::invalid(path.in_brackets(), schema::quoted(label.key), words));
    for (const std::string& words : schema::check_label_value(label.value.text_or_empty()))
      outcome.add(schema::invalid(path.in_brackets(), shown(label.value), words));
  }
}

void check_metadata(const json::Value& metadata, const Path& path, Outcome& outcome) {
  if (!metadata.is_object())
    return outcome.add(schema::invalid(path.in_brackets(), shown(metadata), "must be an object"));
  if (const json::Value* name = metadata.find("name"))
    for (const std::string& words : schema::check_path_segment(name->text_or_empty()))
      outcome.add(schema::invalid(path.field("name").in_brackets(), shown(*name), words));
  if (const json::Value* labels = metadata.find("labels"))
    check_labels(*labels, path.field("labels"), outcome);
}

void check_object(const json::Value& object, const Path& path, Outcome& outcome) {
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
                    Outcome& outcome) {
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
