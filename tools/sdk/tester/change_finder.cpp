// Finds the changes that a user can make to an object, by a breadth-first walk over its fields.

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <functional>

#include "schema/base/json/lookup.hpp"
#include "tools/sdk/tester/generate.hpp"

namespace shoal::tester {
namespace {

constexpr size_t pairs_max = 1000;

// A field of the object, or an element of a list.
struct Place {
  // Such as spec.ports[0]. Empty for the object itself.
  std::string path;
  // The value from which its changes start. Null if the field is not set.
  json::Value value;
  // Never a null pointer. It points to null if the schema does not describe the place.
  const json::Value* schema;
  // Returns the whole object with another value at this place. Null removes a field.
  std::function<json::Value(json::Value)> object_with;
  Within within = Within::own_struct;
};

Place place_of_member(const Place& parent, const std::string& key) {
  const auto object_with = [parent, key](json::Value member) {
    json::Value changed = parent.value;
    if (member.is_null())
      changed.erase(key);
    else
      changed.set(key, std::move(member));
    return parent.object_with(std::move(changed));
  };
  return {.path = parent.path.empty() ? key : parent.path + "." + key,
          .value = json::at(parent.value, key),
          .schema = &schema_of_member(*parent.schema, key),
          .object_with = object_with,
          .within = parent.within};
}

Place place_of_last_element(const Place& list) {
  const auto object_with = [list](json::Value element) {
    json::Value changed = list.value;
    changed.elements().back() = std::move(element);
    return list.object_with(std::move(changed));
  };
  const json::Array& elements = list.value.elements();
  return {.path = fmt::format("{}[{}]", list.path, elements.size() - 1),
          .value = elements.back(),
          .schema = &json::at(*list.schema, "items"),
          .object_with = object_with,
          .within = list.within};
}

bool is_changeable(const Place& parent, const std::string& key) {
  if (parent.path.empty()) return key != "apiVersion" && key != "kind" && key != "status";
  if (parent.path == "metadata") return key == "labels" || key == "annotations";
  return true;
}

class ChangeFinder {
 public:
  explicit ChangeFinder(const json::Value& schema)
      : schema_(schema), compiled_(schema.is_null() ? nullptr : custom::Schema::compile(schema)) {}

  std::vector<VariantPair> find(const json::Value& object) && {
    queue_members({.value = object, .schema = &schema_, .object_with = std::identity()});
    while (!pending_.empty() && pairs_.size() < pairs_max) {
      Place place = std::move(pending_.front());
      pending_.pop_front();
      visit(std::move(place));
    }
    return std::move(pairs_);
  }

 private:
  void visit(Place place) {
    const json::Value& schema = *place.schema;
    place.within = inside_of(schema, place.within);
    const json::Value sample = filled_value(schema, place.within);

    // The first change sets or removes the field. All further ones start from a value.
    if (!place.value.is_null()) {
      const bool is_removable = !place.path.ends_with("]") && place.path != "spec";
      if (is_removable) add_first_accepted(place, {json::Value()});
    } else if (schema.find("default")) {
      place.value = json::at(schema, "default");
    } else {
      // If the rules refuse a struct with all its fields, they are set one by one.
      place.value = add_first_accepted(place, {sample, json::Value::object()});
    }

    if (place.value.is_array())
      visit_list(place, sample);
    else if (place.value.is_object())
      visit_map_or_struct(place, sample);
    else if (!place.value.is_null())
      visit_scalar(place, sample);
  }

  void visit_scalar(const Place& place, const json::Value& sample) {
    const json::Value& value = place.value;
    // Programs often mistake zero for "not set".
    if (value.is_integer()) add_first_accepted(place, {0});

    if (place.schema->find("enum")) {
      for (const auto& name : json::list_at(*place.schema, "enum"))
        add_first_accepted(place, {name});
    } else if (value.kind() == json::Kind::number) {
      add_first_accepted(place, {value.number() * 2, value.number() / 2, sample});
    } else {
      json::Array candidates(1, controllers::testing::other_than(value));
      if (value.is_integer()) candidates.emplace_back(value.integer() - 1);
      candidates.push_back(sample);
      add_first_accepted(place, candidates);
    }
  }

  // Only the last element comes and goes, because a program may keep what it has allocated for the
  // others, such as ports.
  void visit_list(const Place& place, const json::Value& sample) {
    const json::Array& elements = place.value.elements();
    json::Array candidates;
    if (elements.size() > 1)
      candidates.emplace_back(json::Array(elements.begin(), elements.end() - 1));

    json::Array additions = sample.is_array() ? sample.elements() : json::Array();
    // A text that resembles the author's is more likely to have the right format.
    if (!elements.empty() && elements.back().is_text())
      additions.insert(additions.begin(), controllers::testing::other_than(elements.back()));
    for (const auto& addition : additions) {
      if (std::ranges::count(elements, addition) > 0) continue;
      json::Array longer = elements;
      longer.push_back(addition);
      candidates.emplace_back(std::move(longer));
    }
    add_first_accepted(place, candidates);

    if (!elements.empty()) pending_.push_back(place_of_last_element(place));
  }

  void visit_map_or_struct(const Place& place, const json::Value& sample) {
    const bool is_map = !place.schema->find("properties");
    const json::Value* entry = sample.find("first");  // filled_value() gives a map this key
    if (is_map && entry) {
      json::Value larger = place.value;
      larger.set("added", *entry);
      add_first_accepted(place, {larger});
    }
    queue_members(place);
  }

  // Of a built-in struct, only the fields that it has are changed.
  void queue_members(const Place& place) {
    const bool adds_fields = place.within == Within::own_struct;
    const json::Value fields =
        adds_fields ? with_all_fields(place.value, *place.schema) : place.value;
    for (const auto& field : fields.members()) {
      if (!is_changeable(place, field.key)) continue;
      Place member = place_of_member(place, field.key);
      if (member.path == "metadata")
        queue_members(member);
      else
        pending_.push_back(std::move(member));
    }
  }

  bool accepts(json::Value object) const {
    if (!compiled_) return true;
    custom::apply_defaults(object, *compiled_);
    return violations(object, *compiled_).empty();
  }

  // Adds a change to the first candidate that the schema accepts. Returns that candidate, or null.
  json::Value add_first_accepted(const Place& place, const json::Array& candidates) {
    for (const auto& value : candidates) {
      if (value == place.value || !accepts(place.object_with(value))) continue;
      pairs_.push_back({.from = {place.path, place.value, place.object_with(place.value)},
                        .to = {place.path, value, place.object_with(value)}});
      return value;
    }
    return {};
  }

  const json::Value& schema_;
  const std::shared_ptr<const custom::Schema> compiled_;  // null for a built-in kind
  std::deque<Place> pending_;                             // the places that remain to be visited
  std::vector<VariantPair> pairs_;
};

}  // namespace

std::vector<VariantPair> changes_of(const json::Value& object, const json::Value& schema) {
  return ChangeFinder(schema).find(object);
}

}  // namespace shoal::tester
