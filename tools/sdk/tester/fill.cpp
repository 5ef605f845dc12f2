#include <algorithm>
#include <deque>
#include <functional>

#include "actors/controllers/testing/properties.hpp"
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
      // The only typical map of a built-in struct holds the limits of resources.
      for (const char* key : {built_in ? "cpu" : "first", built_in ? "memory" : "second"})
        put(value, key, filled(*values, {}, built_in));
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

class ChangeFinder {
 public:
  explicit ChangeFinder(const json::Value& schema)
      : schema_(schema), compiled_(schema.is_null() ? nullptr : custom::Schema::compile(schema)) {}

  std::vector<VariantPair> find(const json::Value& object) && {
    add_members({"", object, &schema_, [](json::Value whole) { return whole; }});
    for (; !places_.empty() && pairs_.size() < pairs_max; places_.pop_front())
      visit(places_.front());
    return std::move(pairs_);
  }

 private:
  static constexpr size_t pairs_max = 1000;

  struct Place {
    std::string path;
    json::Value value;  // null: the field is not set
    const json::Value* schema;
    std::function<json::Value(json::Value)> object_with;  // returns the object with another value
    bool built_in = false;                                // it is a part of a PodSpec or the like
  };

  void visit(Place place) {
    const json::Value& schema = *place.schema;
    place.built_in |= schema.find("title") != nullptr;
    const json::Value sample = Filler().filled(schema, {}, place.built_in);
    if (place.value.is_null()) {
      // If the rules refuse a struct with all its fields, they are set one by one.
      place.value = schema.find("default") ? json::at(schema, "default")
                                           : add(place, {sample, json::Value::object()});
      if (place.value.is_null()) return;
    } else if (!place.path.ends_with("]") && place.path != "spec") {
      add(place, {json::Value()});
    }
    if (place.value.is_integer()) add(place, {0});  // programs often mistake it for "not set"
    if (place.value.is_array())
      visit_list(place, sample);
    else if (place.value.is_object())
      visit_map(place, sample);
    else if (schema.find("enum"))
      for (const auto& name : json::list_at(schema, "enum")) add(place, {name});
    else if (place.value.kind() == json::Kind::number)
      add(place, {place.value.number() * 2, place.value.number() / 2, sample});
    else
      add(place, {controllers::testing::other_than(place.value),
                  place.value.is_integer() ? place.value.integer() - 1 : sample, sample});
  }

  // Only the last element comes and goes, because a program may keep what it has allocated for the
  // others, such as ports.
  void visit_list(const Place& place, const json::Value& sample) {
    const json::Array& all = place.value.elements();
    json::Array candidates;
    if (all.size() > 1) candidates.emplace_back(json::Array(all.begin(), all.end() - 1));
    json::Array added = sample.is_array() ? sample.elements() : json::Array();
    // A text that resembles the author's is more likely to have the right format.
    if (!all.empty() && all.back().is_text())
      added.insert(added.begin(), controllers::testing::other_than(all.back()));
    for (const auto& element : added)
      if (std::ranges::count(all, element) == 0)
        candidates.emplace_back(all).elements().push_back(element);
    add(place, candidates);
    if (all.empty()) return;
    const auto object_with = [place](json::Value element) {
      json::Value list = place.value;
      list.elements().back() = std::move(element);
      return place.object_with(std::move(list));
    };
    places_.push_back({place.path + "[" + std::to_string(all.size() - 1) + "]", all.back(),
                       &json::at(*place.schema, "items"), object_with, place.built_in});
  }

  void visit_map(const Place& place, const json::Value& sample) {
    if (const auto* entry = sample.find("first"); entry && !place.schema->find("properties")) {
      json::Value more = place.value;
      more.set("added", *entry);
      add(place, {more});
    }
    add_members(place);
  }

  void add_members(const Place& place) {
    json::Value fields = place.value;
    const json::Value& properties = json::at(*place.schema, "properties");
    if (properties.is_object() && !place.built_in)
      for (const auto& property : properties.members())
        if (!fields.find(property.key)) fields.set(property.key, {});
    for (const auto& [key, value] : fields.members()) {
      const std::string path = place.path.empty() ? key : place.path + "." + key;
      if (path == "apiVersion" || path == "kind" || path == "status") continue;
      if (place.path == "metadata" && key != "labels" && key != "annotations") continue;
      const auto object_with = [place, key](json::Value member) {
        json::Value parent = place.value;
        if (member.is_null())
          parent.erase(key);
        else
          parent.set(key, std::move(member));
        return place.object_with(std::move(parent));
      };
      const json::Value* own = properties.find(key);
      const Place inner{path, value, own ? own : &json::at(*place.schema, "additionalProperties"),
                        object_with, place.built_in};
      if (path == "metadata")
        add_members(inner);
      else
        places_.push_back(inner);
    }
  }

  bool accepts(const Place& place, const json::Value& value) const {
    if (!compiled_) return true;
    json::Value object = place.object_with(value);
    custom::apply_defaults(object, *compiled_);
    std::vector<Cause> causes;
    custom::validate(object, nullptr, *compiled_, causes);
    return causes.empty();
  }

  // Adds a change to the first candidate that the schema accepts. Returns it, or null.
  json::Value add(const Place& place, const json::Array& candidates) {
    for (const auto& value : candidates) {
      if (value == place.value || !accepts(place, value)) continue;
      pairs_.push_back({{place.path, place.value, place.object_with(place.value)},
                        {place.path, value, place.object_with(value)}});
      return value;
    }
    return {};
  }

  const json::Value& schema_;
  const std::shared_ptr<const custom::Schema> compiled_;  // null for a built-in kind
  std::deque<Place> places_;
  std::vector<VariantPair> pairs_;
};

}  // namespace

std::vector<VariantPair> changes_of(const json::Value& object, const json::Value& schema) {
  return ChangeFinder(schema).find(object);
}

std::vector<Variant> filled_variants_of(const json::Value& object, const json::Value& schema) {
  std::vector<Variant> all = {{"", object, object}};
  json::Value root = object;
  Filler().add_each_field(root, root, schema, "", all);
  return all;
}

}  // namespace shoal::tester
