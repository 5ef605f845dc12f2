// Invents values that a schema accepts.

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "tools/sdk/tester/generate.hpp"

namespace shoal::tester {
namespace {

// A filled list has the number of elements that its schema requires, within these limits.
constexpr int64_t filled_elements_min = 2;
constexpr int64_t filled_elements_max = 16;

bool schema_accepts(const json::Value& schema, const json::Value& value) {
  // Only a whole object can be validated, so the value becomes its only field.
  const json::Value outer =
      json::Members{{"type", "object"}, {"properties", json::Members{{"x", schema}}}};
  return violations(json::Members{{"x", value}}, *custom::Schema::compile(outer)).empty();
}

// These fields stand for a whole built-in struct.
bool is_typical(std::string_view key) {
  constexpr std::string_view typical[] = {"spec", "containers", "name", "image", "args", "limits"};
  return std::ranges::count(typical, key) > 0;
}

void set_unless_null(json::Value& object, std::string_view key, const json::Value& value) {
  if (!value.is_null()) object.set(key, value);
}

// Returns the default of a text with another last digit, such as "12s" for "10s". Null if there is
// no such default.
json::Value like_default(const json::Value& schema) {
  std::string text = json::text_at(schema, "default");
  if (text.empty()) return {};
  if (const size_t digit = text.find_last_of("0123456789"); digit != text.npos)
    text[digit] = text[digit] == '2' ? '3' : '2';
  return text;
}

// Each value of one Filler is different, so that fields which a conversion confuses show up.
class Filler {
 public:
  // Returns the example with all fields set. What cannot be filled stays as in the example.
  json::Value filled(const json::Value& schema, const json::Value& example, Within parent) {
    const Within within = inside_of(schema, parent);
    if (const auto* fields = schema.find("properties"))
      return filled_struct(*fields, example, within);
    if (const auto* entry = schema.find("additionalProperties"))
      return filled_map(*entry, example, within);
    if (schema.find("items")) return filled_list(schema, example, within);

    for (const auto& sample : samples(schema, example)) {
      if (sample.is_null() || sample == json::at(schema, "default")) continue;
      if (schema_accepts(schema, sample)) return sample;
    }
    return example;
  }

  // Adds variants for all fields below `parent`, which is a part of `root`. It changes `parent` in
  // place, takes copies of `root`, and restores `parent`.
  void add_each_field(const json::Value& root, json::Value& parent, const json::Value& schema,
                      const std::string& prefix, std::vector<Variant>& into) {
    const auto* properties = schema.find("properties");
    if (!properties || inside_of(schema, Within::own_struct) == Within::built_in_struct) return;

    const json::Value original = parent;
    for (const auto& [key, field_schema] : properties->members()) {
      const bool names_object = key == "apiVersion" || key == "kind" || key == "metadata";
      if (prefix.empty() && names_object) continue;
      const json::Value& example = json::at(original, key);
      const json::Value value = filled(field_schema, example, Within::own_struct);

      // A struct with required fields is valid only if they accompany the field under test.
      const bool needs_fields = example.is_null() && field_schema.find("required");
      json::Value& field = parent.set(key, needs_fields ? value : example);
      add_each_field(root, field, field_schema, prefix + key + ".", into);

      for (const auto& each : values_to_try(field_schema, value)) {
        parent = original;
        set_unless_null(parent, key, each);
        into.push_back({.path = prefix + key, .value = each, .object = root});
      }
      parent = original;
    }
  }

 private:
  static json::Array values_to_try(const json::Value& schema, const json::Value& filled) {
    json::Array values = json::list_at(schema, "enum");
    values.push_back(filled);
    if (json::text_at(schema, "type") == "integer") values.emplace_back(0);
    if (filled.kind() == json::Kind::boolean) values.emplace_back(!filled.boolean());
    return values;
  }

  json::Value filled_struct(const json::Value& fields, const json::Value& example, Within within) {
    json::Value value = example;
    for (const auto& [key, schema] : fields.members())
      if (within == Within::own_struct || is_typical(key))
        set_unless_null(value, key, filled(schema, json::at(example, key), within));
    return value;
  }

  json::Value filled_map(const json::Value& entry_schema, json::Value map, Within within) {
    // The only typical map of a built-in struct holds the limits of resources.
    const bool has_limits = within == Within::built_in_struct;
    for (const char* key : {has_limits ? "cpu" : "first", has_limits ? "memory" : "second"})
      set_unless_null(map, key, filled(entry_schema, {}, within));
    return map;
  }

  json::Value filled_list(const json::Value& schema, const json::Value& example, Within within) {
    int64_t wanted =
        std::clamp(json::integer_at(schema, "minItems"), filled_elements_min, filled_elements_max);
    wanted = std::min(wanted, json::integer_at(schema, "maxItems", wanted));

    json::Array elements = example.is_array() ? example.elements() : json::Array();
    elements.resize(std::max(elements.size(), size_t(wanted)));
    for (auto& element : elements) element = filled(json::at(schema, "items"), element, within);
    std::erase(elements, json::Value());
    return elements;
  }

  // Returns candidates for a scalar, the best first. Only the author knows the format of a text, so
  // the best one comes from the example or resembles the default.
  json::Array samples(const json::Value& schema, const json::Value& example) {
    if (const auto& names = json::list_at(schema, "enum"); !names.empty())
      return {names.rbegin(), names.rend()};
    ++count_;
    if (json::text_at(schema, "format") == "byte") return {example, "c2hvYWw="};

    const std::string number = std::to_string(count_);
    return {example.is_text() && example != "" ? example : json::Value(),
            like_default(schema),
            "text" + number,
            number,
            number + "s",
            number + "Gi",
            "a",
            "A",
            "/a",
            "a.example.com",
            "https://example.com",
            "2030-01-02T03:04:05Z",
            double(count_) + 0.5,
            count_,
            json::at(schema, "maximum"),
            json::at(schema, "minimum"),
            true,
            false};
  }

  // The number in the last samples. The first is 3, because smaller numbers are common defaults.
  int64_t count_ = 2;
};

}  // namespace

json::Value filled_value(const json::Value& schema, Within within) {
  return Filler().filled(schema, {}, within);
}

std::vector<Variant> filled_variants_of(const json::Value& object, const json::Value& schema) {
  std::vector<Variant> all = {{.path = "", .value = object, .object = object}};
  json::Value root = object;
  Filler().add_each_field(root, root, schema, "", all);
  return all;
}

}  // namespace shoal::tester
