#include "schema/model/walk/validate.hpp"

#include <algorithm>
#include <set>

#include "schema/base/contains.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/model/api/int_or_string.hpp"
#include "schema/model/descriptor/each_type.hpp"
#include "schema/model/descriptor/equal.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::schema {
namespace {

constexpr int32_t port_max = 65535;

std::string shown(const Field& field, const void* element) {
  json::Writer writer;
  encode_json_element(field, element, writer);
  return writer.take();
}

// Whether `reported` is the path `field` with some of its indexes left out.
bool names_without_indexes(std::string_view reported, std::string_view field) {
  while (!field.empty()) {
    const size_t part = field.front() == '[' ? std::min(field.find(']'), field.size() - 1) + 1 : 1;
    if (reported.starts_with(field.substr(0, part)))
      reported.remove_prefix(part);
    else if (field.front() != '[' || reported.starts_with('['))
      return false;
    field.remove_prefix(part);
  }
  return reported.empty();
}

// Most fields are unset or have no constraints. Building their paths would take most of the time.
bool needs_check(const Field& field, const void* value, const void* old) {
  if (old && field.immutable) return true;
  const bool has_parts = field.type == Type::structure || field.type == Type::int_or_string;
  if (has_parts && field.shape == Shape::single) return true;
  const bool constrained = has_parts || field.has_min || field.has_max || !field.format.empty() ||
                           !field.enumeration.empty();
  if (constrained == field.required) return constrained;
  return is_unset(field, member(field, value)) ? field.required : constrained;
}

class Validator {
 public:
  Validator(std::span<const Rules> rules, const Field* skipped)
      : rules_(rules), skipped_(skipped) {}
  std::vector<Cause> causes;

  // Errors of immutable fields come after all others, except for those of the metadata.
  std::vector<Cause> take() {
    for (Cause& cause : changes_) add(std::move(cause));
    return std::move(causes);
  }

  // Causes are sorted by field. The errors of a type's own rules for a field come directly before
  // those of the field's type, but after those of a number's limits. Errors that belong to no field
  // come last.
  void object(const Struct& type, const void* value, const void* old, const std::string& path) {
    std::vector<Cause> of_rules;
    const Rules* own = find_rules(rules_, type);
    if (own && own->validate) own->validate(value, path, of_rules);
    exclusive(type, value, path, of_rules);
    // The metadata of a template is not that of a stored object: only its rules apply.
    for (const Field& field : path.ends_with(".metadata") ? type.fields.first(0) : type.fields) {
      if (causes.size() >= causes_max) return;
      if (of_rules.empty() && !needs_check(field, value, old)) continue;
      const std::string place = join_path(path, field.name);
      const bool whole_value = field.shape == Shape::optional ||
                               (field.shape == Shape::single && field.type == Type::structure);
      const bool refused = whole_value && forbids(of_rules, place);
      const bool limits_first = field.has_min && !field.required;
      if (!refused && limits_first) whole(field, value, old, place);
      if (!of_rules.empty()) take_those_below(place, of_rules);
      if (!refused && !limits_first) whole(field, value, old, place);
    }
    for (Cause& cause : of_rules) add(std::move(cause));
  }

 private:
  std::span<const Rules> rules_;
  const Field* skipped_;
  std::vector<Cause> changes_;

  void add(Cause cause) {
    if (causes.size() < causes_max) causes.push_back(std::move(cause));
  }

  // The rules of a type take precedence over its schema: if they have reported a field, the
  // schema's own messages "required" and "not supported" are left out. Some rules report fields of
  // list items without the index.
  bool is_reported(const std::string& field) const {
    return std::ranges::any_of(
        causes, [&](const Cause& cause) { return names_without_indexes(cause.field, field); });
  }

  // The content of a field that must not be set is not checked.
  static bool forbids(const std::vector<Cause>& found, const std::string& field) {
    return std::ranges::any_of(found, [&](const Cause& cause) {
      return cause.field == field && cause.reason == "FieldValueForbidden";
    });
  }

  void take_those_below(const std::string& path, std::vector<Cause>& found) {
    const auto below = [&path](const Cause& cause) {
      if (!cause.field.starts_with(path)) return false;
      return cause.field.size() == path.size() || cause.field[path.size()] == '.' ||
             cause.field[path.size()] == '[';
    };
    for (Cause& cause : found)
      if (below(cause)) add(cause);
    std::erase_if(found, below);
  }

  void whole(const Field& field, const void* value, const void* old, const std::string& path) {
    if (&field == skipped_) return;
    const void* held = member(field, value);
    if (old && field.immutable && !equal_field(field, value, old)) {
      const std::string shown = field.format == "hidden" ? "null" : shown_whole(field, held);
      auto& list = path.starts_with("metadata.") ? causes : changes_;
      list.push_back(invalid(path, shown, "field is immutable"));
    }
    if (is_unset(field, held)) {
      if (field.required && !is_reported(path)) add(required(path));
      // An empty single struct is checked nevertheless, because it may have required fields. So is
      // an empty IntOrString, because 0 is not a valid port.
      const bool looked_into = field.type == Type::structure || field.type == Type::int_or_string;
      if (field.shape != Shape::single || !looked_into || field.required) return;
    }
    const size_t size = count(field, held);
    const bool list = field.shape == Shape::list;
    if (list && field.has_max && size > static_cast<size_t>(field.max))
      add(too_many(path, size, static_cast<size_t>(field.max)));
    const void* old_held = old ? member(field, old) : nullptr;
    for (size_t i = 0; i < size && causes.size() < causes_max; ++i) {
      std::string place = path;
      if (list) place += "[" + std::to_string(i) + "]";
      if (field.shape == Shape::map) place += "[" + std::string(key_at(field, held, i)) + "]";
      element(field, element_at(field, held, i), counterpart(field, held, old_held, i), place,
              path);
    }
    if (list) distinct(field, held, size, path);
  }

  static std::string shown_whole(const Field& field, const void* held) {
    if (count(field, held) == 0) return "null";
    if (field.shape == Shape::single || field.shape == Shape::optional)
      return shown(field, element_at(field, held, 0));
    json::Writer writer;
    const bool map = field.shape == Shape::map;
    map ? writer.begin_object() : writer.begin_array();
    for (size_t i = 0; i < count(field, held); ++i) {
      if (map) writer.key(key_at(field, held, i));
      encode_json_element(field, element_at(field, held, i), writer);
    }
    map ? writer.end_object() : writer.end_array();
    return writer.take();
  }

  // Returns the element of the old value with which this one is compared. List items have none
  // here, because their position may have changed; the rules of the kinds compare the items of
  // keyed lists.
  static const void* counterpart(const Field& field, const void* held, const void* old, size_t i) {
    if (!old || field.type != Type::structure) return nullptr;
    const bool one = field.shape == Shape::single || field.shape == Shape::optional;
    return one && count(field, old) != 0 ? element_at(field, old, i) : nullptr;
  }

  void element(const Field& field, const void* value, const void* old, const std::string& place,
               const std::string& path) {
    switch (field.type) {
      case Type::structure:
        if (field.format != "open") object(*field.structure, value, old, place);
        return;
      case Type::text:
        return text(field, element_as<std::string>(value), place, path);
      case Type::int32:
        return number(field, element_as<int32_t>(value), place);
      case Type::int64:
        return number(field, element_as<int64_t>(value), place);
      case Type::int_or_string:
        return port(field, element_as<api::IntOrString>(value), place);
      default:
        return;
    }
  }

  void text(const Field& field, const std::string& value, const std::string& place,
            const std::string& path) {
    const bool limited = field.shape != Shape::list && field.has_max;
    if (limited && value.size() > static_cast<size_t>(field.max))
      add(too_long(place, static_cast<size_t>(field.max)));
    // An empty single text is unset. If the field is required, another check reports that.
    if (value.empty() && field.shape == Shape::single) return;
    const auto& accepted = field.enumeration;
    if (!accepted.empty() && field.format != "open" && !contains(accepted, value) &&
        !is_reported(place) && !is_reported(path))
      add(not_supported(place, schema::quoted(value), {accepted.begin(), accepted.end()}));
    // Like Kubernetes, this reports errors in a map's values with the path of the map.
    for (const std::string& error : check_format(field.format, value))
      add(invalid(field.shape == Shape::map ? path : place, schema::quoted(value), error));
  }

  void number(const Field& field, int64_t value, const std::string& place) {
    if (field.shape == Shape::list) return;
    const bool low = field.has_min && value < field.min, high = field.has_max && value > field.max;
    if (!low && !high) return;
    std::string words;
    if (field.format == "file-mode") {
      words = "must be a number between 0 and 0777 (octal), both inclusive";
    } else if (field.has_min && field.has_max) {
      words = "must be between " + std::to_string(field.min) + " and " + std::to_string(field.max) +
              ", inclusive";
    } else if (field.has_max) {
      words = "must be less than or equal to " + std::to_string(field.max);
    } else {
      words = field.min == 1 ? "must be greater than 0"
                             : "must be greater than or equal to " + std::to_string(field.min);
    }
    add(invalid(place, std::to_string(value), words));
  }

  // "port" is the only format of IntOrString fields: the number of a port, or its name in a
  // container.
  void port(const Field& field, const api::IntOrString& value, const std::string& place) {
    if (field.format != "port") return;
    if (value.is_text()) {
      for (const std::string& error : check_port_name(value.text()))
        add(invalid(place, schema::quoted(value.text()), error));
    } else if (value.number() < 1 || value.number() > port_max) {
      add(invalid(place, value.to_string(), "must be between 1 and 65535, inclusive"));
    }
  }

  // With the format "unique", the values of a set and the keys of a keyed list must not repeat. In
  // other lists, Kubernetes accepts repetitions, although patches find only one of the elements.
  void distinct(const Field& field, const void* held, size_t size, const std::string& path) {
    if (field.format != "unique" || field.list_type == ListType::atomic) return;
    std::set<std::string> seen;
    for (size_t i = 0; i < size && causes.size() < causes_max; ++i) {
      const void* element = field.access->at(held, i);
      const bool keyed = field.list_type == ListType::map && field.type == Type::structure;
      const std::string key = keyed ? key_of(field, element) : shown(field, element);
      if (seen.insert(key).second) continue;
      std::string place = path + "[" + std::to_string(i) + "]";
      const bool one_key = keyed && field.list_keys.size() == 1;
      if (one_key) {
        place += ".";
        place += field.list_keys[0];
      }
      add(duplicate(place, key));
    }
  }

  // Returns the value of the key, or an object if there are several keys.
  static std::string key_of(const Field& field, const void* element) {
    json::Writer writer;
    const bool one = field.list_keys.size() == 1;
    if (!one) writer.begin_object();
    for (std::string_view name : field.list_keys) {
      const Field* key = field.structure->find(name);
      if (!key) continue;
      if (!one) writer.plain_key(name);
      const void* held = member(*key, element);
      if (count(*key, held) == 0)
        writer.null();
      else
        encode_json_element(*key, element_at(*key, held, 0), writer);
    }
    if (!one) writer.end_object();
    return writer.take();
  }

  // At most one field of each group may be set. Reports all others.
  static void exclusive(const Struct& type, const void* value, const std::string& path,
                        std::vector<Cause>& found) {
    std::set<std::string_view> given;
    for (const Field& field : type.fields) {
      if (field.one_of.empty() || is_unset(field, member(field, value))) continue;
      if (given.insert(field.one_of).second) continue;
      found.push_back(
          forbidden(join_path(path, field.name),
                    "may not specify more than 1 " + std::string(field.one_of) + " type"));
    }
  }
};

}  // namespace

std::vector<Cause> validate(const Struct& type, const void* value, const void* old,
                            std::span<const Rules> rules) {
  return validate_rest(type, value, old, rules, nullptr);
}

std::vector<Cause> validate_rest(const Struct& type, const void* value, const void* old,
                                 std::span<const Rules> rules, const Field* unchanged) {
  Validator validator(rules, unchanged);
  validator.object(type, value, old, "");
  return validator.take();
}

}  // namespace shoal::schema
