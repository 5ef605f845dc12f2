#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/custom/schema.hpp"
#include "tools/sdk/tester/generate.hpp"

namespace shoal::tester {
namespace {

bool schema_accepts(const json::Value& schema, const json::Value& value) {
  const json::Value outer =
      json::Members{{"type", "object"}, {"properties", json::Members{{"x", schema}}}};
  std::vector<Cause> causes;
  custom::validate(json::Members{{"x", value}}, nullptr, *custom::Schema::compile(outer), causes);
  return causes.empty();
}

// A built-in struct such as a PodSpec is usually copied as a whole, so a few fields stand for it.
bool is_typical(std::string_view key) {
  return key == "spec" || key == "containers" || key == "name" || key == "image" || key == "args" ||
         key == "limits";
}

// Each value is different, so that fields which a conversion confuses show up.
class Filler {
 public:
  json::Value filled(const json::Value& schema, const json::Value& example, bool built_in = false) {
    built_in |= schema.find("title") != nullptr;
    json::Value value = example;
    if (const auto* properties = schema.find("properties")) {
      for (const auto& [key, inner] : properties->members())
        if (!built_in || is_typical(key))
          put(value, key, filled(inner, json::at(example, key), built_in));
    } else if (const auto* values = schema.find("additionalProperties")) {
      for (const char* key : {"first", "second"}) put(value, key, filled(*values, {}, built_in));
    } else if (const auto* items = schema.find("items")) {
      json::Array all = example.is_array() ? example.elements() : json::Array();
      const int64_t wanted = std::clamp<int64_t>(json::integer_at(schema, "minItems"), 2, 16);
      all.resize(std::max(all.size(),
                          size_t(std::min(wanted, json::integer_at(schema, "maxItems", wanted)))));
      for (auto& element : all) element = filled(*items, element, built_in);
      std::erase(all, json::Value());
      value = std::move(all);
    } else {
      for (const auto& sample : samples(schema, example))
        if (!sample.is_null() && sample != json::at(schema, "default") &&
            schema_accepts(schema, sample))
          return sample;
    }
    return value;
  }

  // `parent` is a part of `root`, and has its first value again afterwards.
  void add_each_field(const json::Value& root, json::Value& parent, const json::Value& schema,
                      const std::string& prefix, std::vector<Variant>& into) {
    const auto* properties = schema.find("properties");
    if (!properties || schema.find("title")) return;
    const json::Value original = parent;
    for (const auto& [key, inner] : properties->members()) {
      if (prefix.empty() && (key == "apiVersion" || key == "kind" || key == "metadata")) continue;
      const json::Value& example = json::at(original, key);
      const json::Value value = filled(inner, example);
      const bool needs_fields = example.is_null() && inner.find("required");
      add_each_field(root, parent.set(key, needs_fields ? value : example), inner,
                     prefix + key + ".", into);
      json::Array values = json::list_at(inner, "enum");
      values.push_back(value);
      if (json::text_at(inner, "type") == "integer") values.emplace_back(0);
      if (value.kind() == json::Kind::boolean) values.emplace_back(!value.boolean());
      for (const auto& each : values) {
        parent = original;
        put(parent, key, each);
        into.push_back({prefix + key, each, root});
      }
      parent = original;
    }
  }

 private:
  static void put(json::Value& object, std::string_view key, const json::Value& value) {
    if (!value.is_null()) object.set(key, value);
  }

  // The first that fits is used. Only the author knows the format of a text, so it comes from the
  // example or resembles the default.
  json::Array samples(const json::Value& schema, const json::Value& example) {
    if (const auto& names = json::list_at(schema, "enum"); !names.empty())
      return {names.rbegin(), names.rend()};
    const std::string n = std::to_string(++count_);
    std::string similar = json::text_at(schema, "default");
    if (const size_t digit = similar.find_last_of("0123456789"); digit != similar.npos)
      similar[digit] = similar[digit] == '2' ? '3' : '2';
    if (json::text_at(schema, "format") == "byte") return {example, "c2hvYWw="};
    return {example.is_text() && example != "" ? example : json::Value(),
            similar.empty() ? json::Value() : similar,
            "text" + n,
            n,
            n + "s",
            n + "Gi",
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

  int64_t count_ = 2;
};

}  // namespace

std::vector<Variant> filled_variants_of(const json::Value& object, const json::Value& schema) {
  std::vector<Variant> all = {{"", object, object}};
  json::Value root = object;
  Filler().add_each_field(root, root, schema, "", all);
  return all;
}

}  // namespace shoal::tester
