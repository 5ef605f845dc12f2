// Makes variants with missing and minimal values, and has the helpers of the other generators.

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
    json::Value field = known ? *known : least_value(json::at(schema, {"properties", name}), {});
    if (field.is_null()) return {};
    least.set(name, std::move(field));
  }
  return least;
}

// Returns the values that replace `value` in the variants.
json::Array other_values(const json::Value& schema, const json::Value& value) {
  const std::string type = json::text_at(schema, "type");
  const bool is_text = type == "string" || value.is_text();
  json::Array all = json::list_at(schema, "enum");
  if (all.empty()) all.push_back(is_text ? json::Value("") : least_value(schema, value));
  if (type == "boolean") all.emplace_back(true);

  const json::Value element = least_value(json::at(schema, "items"), {});
  if (!element.is_null()) all.emplace_back(json::Array(1, element));

  std::erase_if(all, [&](const json::Value& one) { return one.is_null() || one == value; });
  return all;
}

// Whether the field names the object, or is not the user's to write.
bool is_fixed_field(std::string_view path) {
  if (path.starts_with("metadata."))
    return !path.starts_with("metadata.labels") && !path.starts_with("metadata.annotations");
  return path == "apiVersion" || path == "kind" || path == "status";
}

// A struct, a map or a list in the object whose variants are made.
struct Container {
  json::Value* value;  // points into that object
  const json::Value* schema;
  std::string path;  // empty for the object itself

  std::string path_of(const std::string& key) const {
    return path.empty() ? key : path + "." + key;
  }
};

// Adds the variants of the container's own fields. It changes them in place, takes copies of
// `root`, and restores them.
void add_variants(const json::Value& root, const Container& container, std::vector<Variant>& into) {
  json::Value& parent = *container.value;
  const json::Value& schema = *container.schema;
  const json::Value original = parent;
  const json::Value& properties = json::at(schema, "properties");
  const bool is_small = properties.is_object() && properties.members().size() <= added_fields_max;
  const bool adds_fields = is_small || container.path == "spec";
  const json::Value fields = adds_fields ? with_all_fields(original, schema) : original;

  for (const auto& [key, value] : fields.members()) {
    const std::string path = container.path_of(key);
    if (is_fixed_field(path) || path == "metadata") continue;

    if (parent.find(key) && !is_required(schema, key)) {
      parent.erase(key);
      into.push_back({.path = path, .object = root});
    }
    for (const auto& other : other_values(json::at(properties, key), value)) {
      parent.set(key, other);
      into.push_back({.path = path, .value = other, .object = root});
    }
    parent = original;
  }
}

}  // namespace

std::vector<Variant> variants_of(const json::Value& object, const json::Value& schema) {
  json::Value root = object;
  std::vector<Variant> all;
  // The search is breadth-first, so the pointers into a container are taken only after
  // add_variants() has restored it.
  std::deque<Container> pending{{&root, &schema, ""}};
  while (!pending.empty() && all.size() < variants_max) {
    const Container container = pending.front();
    pending.pop_front();
    json::Value& value = *container.value;

    if (value.is_array() && !value.elements().empty()) {
      const json::Value& items = json::at(*container.schema, "items");
      pending.push_back({&value.elements()[0], &items, container.path + "[0]"});
    }
    if (!value.is_object() || is_fixed_field(container.path)) continue;

    add_variants(root, container, all);
    for (auto& [key, member] : value.members())
      pending.push_back(
          {&member, &schema_of_member(*container.schema, key), container.path_of(key)});
  }
  all.resize(std::min(all.size(), variants_max));
  return all;
}

// In a definition that shoal generates, only the built-in structs have a title.
Within inside_of(const json::Value& schema, Within parent) {
  return schema.find("title") ? Within::built_in_struct : parent;
}

const json::Value& schema_of_member(const json::Value& schema, std::string_view key) {
  const json::Value* field = json::at(schema, "properties").find(key);
  return field ? *field : json::at(schema, "additionalProperties");
}

json::Value with_all_fields(json::Value value, const json::Value& schema) {
  const json::Value& properties = json::at(schema, "properties");
  if (!properties.is_object()) return value;
  for (const auto& property : properties.members())
    if (!value.find(property.key)) value.set(property.key, {});
  return value;
}

std::vector<Cause> violations(const json::Value& object, const custom::Schema& schema) {
  std::vector<Cause> causes;
  custom::validate(object, nullptr, schema, causes);
  return causes;
}

controllers::testing::Scalars changeable_scalars(json::Value& object) {
  controllers::testing::Scalars scalars;
  controllers::testing::find_scalars(object, "", scalars);
  std::erase_if(scalars, [](const auto& scalar) {
    const auto& [path, value] = scalar;
    return path == ".kind" || path == ".apiVersion";
  });
  return scalars;
}

}  // namespace shoal::tester
