#include "tools/sdk/tester/generate.hpp"

#include <algorithm>
#include <deque>

#include "schema/base/json/lookup.hpp"

namespace shoal::tester {
namespace {

constexpr size_t variants_max = 80;
// A struct with more fields, such as a PodSpec, is usually passed on as a whole.
constexpr size_t added_fields_max = 30;

bool is_required(const json::Value& schema, const std::string& key) {
  return std::ranges::count(json::list_at(schema, "required"), json::Value(key)) > 0;
}

// Returns a value that has only what the schema requires, taken from the example if it has it.
// Returns null if that needs a text, whose format only the author knows.
json::Value least_value(const json::Value& schema, const json::Value& example) {
  const std::string type = json::text_at(schema, "type");
  if (const auto& names = json::list_at(schema, "enum"); !names.empty()) return names.front();
  if (type == "boolean") return false;
  if (type == "integer" || type == "number")
    return std::max<int64_t>(json::integer_at(schema, "minimum"), 0);
  if (type == "array" || example.is_array()) return json::Value::array();
  if (type != "object" && !example.is_object()) return {};
  json::Value least = json::Value::object();
  for (const auto& name : json::texts_at(schema, {"required"})) {
    const json::Value* known = example.find(name);
    if (least.set(name, known ? *known : least_value(json::at(schema, {"properties", name}), {}))
            .is_null())
      return {};
  }
  return least;
}

json::Array other_values(const json::Value& schema, const json::Value& value) {
  json::Array all = json::list_at(schema, "enum");
  const std::string type = json::text_at(schema, "type");
  if (all.empty() && (type == "string" || value.is_text())) all.emplace_back("");
  if (all.empty()) all.push_back(least_value(schema, value));
  if (type == "boolean") all.emplace_back(true);
  if (auto element = least_value(json::at(schema, "items"), {}); !element.is_null())
    all.emplace_back(json::Array(1, element));
  std::erase_if(all, [&](const json::Value& one) { return one.is_null() || one == value; });
  return all;
}

bool identifies_object(std::string_view path) {
  if (path.starts_with("metadata."))
    return !path.starts_with("metadata.labels") && !path.starts_with("metadata.annotations");
  return path == "apiVersion" || path == "kind" || path == "status";
}

// The parent is a part of the root, and has its first value again afterwards.
void add_variants(const json::Value& root, json::Value& parent, const json::Value& schema,
                  const std::string& prefix, std::vector<Variant>& into) {
  const json::Value original = parent;
  json::Value fields = original;
  const json::Value& properties = json::at(schema, "properties");
  if (properties.is_object() &&
      (prefix == "spec." || properties.members().size() <= added_fields_max))
    for (const auto& property : properties.members())
      if (!fields.find(property.key)) fields.set(property.key, {});
  for (const auto& [key, value] : fields.members()) {
    const std::string path = prefix + key;
    if (identifies_object(path) || path == "metadata") continue;
    if (!is_required(schema, key) && parent.erase(key)) into.push_back({path, {}, root});
    for (const auto& other : other_values(json::at(properties, key), value)) {
      parent.set(key, other);
      into.push_back({path, other, root});
    }
    parent = original;
  }
}

}  // namespace

std::vector<Variant> variants_of(const json::Value& object, const json::Value& schema) {
  struct Place {
    json::Value* value;
    const json::Value* schema;
    std::string path;
  };
  json::Value root = object;
  std::vector<Variant> all;
  for (std::deque<Place> places{{&root, &schema, ""}}; !places.empty() && all.size() < variants_max;
       places.pop_front()) {
    const auto [value, rules, path] = places.front();
    if (value->is_array() && !value->elements().empty())
      places.push_back({&value->elements()[0], &json::at(*rules, "items"), path + "[0]"});
    if (!value->is_object() || identifies_object(path)) continue;
    const std::string prefix = path.empty() ? "" : path + ".";
    add_variants(root, *value, *rules, prefix, all);
    for (auto& [key, member] : value->members()) {
      const json::Value* own = json::at(*rules, "properties").find(key);
      places.push_back(
          {&member, own ? own : &json::at(*rules, "additionalProperties"), prefix + key});
    }
  }
  all.resize(std::min(all.size(), variants_max));
  return all;
}

}  // namespace shoal::tester
