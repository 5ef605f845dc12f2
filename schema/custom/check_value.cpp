#include <algorithm>
#include <optional>

#include "schema/base/json/extent.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/custom/checks.hpp"
#include "schema/custom/limits.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::custom {
namespace {

using json::Kind;
using Type = Node::Type;

constexpr std::string_view type_names[] = {"",        "object", "array",   "string",
                                           "integer", "number", "boolean", "integer,string"};

std::string_view name_of(Kind kind) {
  constexpr std::string_view names[] = {"null",   "boolean", "integer", "number",
                                        "string", "array",   "object"};
  return names[static_cast<size_t>(kind)];
}

bool has_type(const json::Value& value, Type type) {
  const bool integral =
      value.is_integer() || (value.kind() == Kind::number && is_integral(value.number()));
  switch (type) {
    case Type::any:
      return true;
    case Type::object:
      return value.is_object();
    case Type::array:
      return value.is_array();
    case Type::string:
      return value.is_text();
    case Type::integer:
      return integral;
    case Type::number:
      return value.is_integer() || value.kind() == Kind::number;
    case Type::boolean:
      return value.kind() == Kind::boolean;
    case Type::int_or_string:
      return integral || value.is_text();
  }
  return false;
}

// An error whose message repeats the path and says what the value should be.
Cause patch_type_error(const Path& path, std::string_view value, std::string_view expected) {
  return schema::invalid(path.in_cause(), value,
                         path.in_body() + " in body " + std::string(expected));
}

Cause mistyped(const Path& path, std::string_view type, std::string_view found) {
  const std::string quoted = schema::quoted(found);
  Cause cause =
      patch_type_error(path, quoted, "must be of type " + std::string(type) + ": " + quoted);
  cause.reason = "FieldValueTypeInvalid";
  return cause;
}

// Errors of alternatives have no field.
Cause unmatched(const Path& path, std::string_view expected) {
  return schema::invalid("<nil>", "\"\"",
                         schema::quoted(path.in_body()) + " must " + std::string(expected));
}

// Kubernetes names the format instead of the type if the value is neither text nor a list.
Cause mistyped(const json::Value& value, const Node& node, const Path& path) {
  const std::string_view format = node.limits ? std::string_view(node.limits->format) : "";
  if (format.empty() || value.is_null() || value.is_text() || value.is_array())
    return mistyped(path, type_names[static_cast<size_t>(node.type)], name_of(value.kind()));
  const bool fraction = value.kind() == Kind::number;
  return mistyped(path, format, value.is_integer() ? "int64" : fraction ? "float64" : "");
}

void check_type(const json::Value& value, const Node& node, const Path& path,
                CheckResult& outcome) {
  const bool formatted = node.limits && !node.limits->format.empty();
  bool ok = has_type(value, node.type);
  if (value.is_null()) ok = node.nullable || node.type == Type::any;
  // A format without a type applies to text.
  else if (node.type == Type::any && formatted)
    ok = value.is_text() || value.is_array();
  if (!ok) outcome.add(mistyped(value, node, path));
  if (value.is_null() || node.type != Type::any || formatted) outcome.matches += ok;
}

size_t count_characters(std::string_view text) {
  return std::ranges::count_if(text, [](char c) { return (c & 0xc0) != 0x80; });
}

// Reports only the first error.
void check_text(const std::string& text, const Limits& limits, const Path& path,
                CheckResult& outcome) {
  const auto length = static_cast<int64_t>(count_characters(text));
  if (limits.length_max && length > *limits.length_max)
    outcome.add(schema::too_long(path.in_cause(), *limits.length_max));
  else if (limits.length_min && length < *limits.length_min)
    outcome.add(patch_type_error(
        path, schema::quoted(text),
        "should be at least " + std::to_string(*limits.length_min) + " chars long"));
  else if (limits.regex && !re2::RE2::PartialMatch(text, *limits.regex))
    outcome.add(
        patch_type_error(path, schema::quoted(text), "should match '" + limits.pattern + "'"));
  if (limits.is_formatted && !limits.is_formatted(text))
    outcome.add(mistyped(path, limits.format, text));
}

void check_allowed(const json::Value& value, const Limits& limits, const Path& path,
                   CheckResult& outcome) {
  if (limits.allowed.empty()) return;
  // null is never equal to an allowed value in Kubernetes.
  if (!value.is_null() && std::ranges::find(limits.allowed, value) != limits.allowed.end()) return;
  std::vector<std::string> names;
  for (const json::Value& allowed : limits.allowed)
    names.push_back(allowed.is_text() ? allowed.text() : json::print(allowed));
  outcome.add(schema::not_supported(path.in_cause(), shown(value), names));
}

// Counts the work of one validation, in steps of about 20 ns. The schema and the object both have
// a limited size, but the work is their product: each value may be compared with thousands of
// alternatives, and each byte with a large pattern.
class StepBudget {
 public:
  bool spend(size_t steps) { return (steps_ += steps) <= steps_max; }
  bool is_exhausted() const { return steps_ > steps_max; }

 private:
  static constexpr size_t steps_max = 30'000'000;
  size_t steps_ = 0;
};

// The steps for the value itself, without those for its parts and alternatives.
size_t steps_for(const json::Value& value, const Node& node) {
  constexpr size_t steps_min = 8;
  if (!node.limits) return steps_min;
  const Limits& limits = *node.limits;
  const size_t bytes = value.text_or_empty().size();
  const size_t program =
      limits.regex ? static_cast<size_t>(std::max(limits.regex->ProgramSize(), 0)) : 0;
  const size_t members = value.is_object() ? value.members().size() : 0;
  const size_t compared = limits.allowed.empty() ? 0 : 1 + json::weight_of(value) / 64;
  return steps_min + members + bytes / 16 + bytes * program / 4 + limits.allowed.size() * compared +
         limits.required.size();
}

CheckResult check_changed(StepBudget& work, const json::Value& value, const json::Value* old,
                          const Node& node, const Path& path);

void check_elements(StepBudget& work, const json::Value& value, const json::Value* old,
                    const Node& node, const Path& path, CheckResult& outcome) {
  const json::Array& elements = value.elements();
  if (node.items) {
    const OldElements before(old, node);
    for (size_t i = 0; i < elements.size() && !outcome.is_full() && !work.is_exhausted(); ++i)
      outcome.merge(
          check_changed(work, elements[i], before.find(elements[i]), *node.items, path.index(i)));
  }
  if (!node.limits) return;
  const auto size = static_cast<int64_t>(elements.size());
  if (const auto least = node.limits->items_min; least && size < *least)
    outcome.add(patch_type_error(path, std::to_string(size),
                                 "should have at least " + std::to_string(*least) + " items"));
  if (const auto most = node.limits->items_max; most && size > *most)
    outcome.add(schema::too_many(path.in_cause(), size, *most));
}

void check_field_count(int64_t size, const Limits& limits, const Path& path, CheckResult& outcome) {
  if (limits.fields_min && size < *limits.fields_min)
    outcome.add(patch_type_error(
        path, std::to_string(size),
        "should have at least " + std::to_string(*limits.fields_min) + " properties"));
  if (limits.fields_max && size > *limits.fields_max)
    outcome.add(schema::too_many(path.in_cause(), size, *limits.fields_max));
}

void check_fields(StepBudget& work, const json::Value& value, const json::Value* old,
                  const Node& node, const Path& path, CheckResult& outcome) {
  if (node.limits)
    check_field_count(static_cast<int64_t>(value.members().size()), *node.limits, path, outcome);
  const json::MemberIndex before(old);
  for (const json::Member& member : value.members()) {
    if (outcome.is_full() || work.is_exhausted()) return;
    const Node* known = node.member(member.key);
    if (!known) continue;
    const Path place =
        known == node.additional.get() ? path.key(member.key) : path.field(member.key);
    // kind and apiVersion are the same before and after an update, but always count as changed.
    const bool typed = path.is_root() && (member.key == "kind" || member.key == "apiVersion");
    outcome.merge(check_changed(work, member.value, typed ? nullptr : before.find(member.key),
                                *known, place));
  }
  if (!node.limits || node.limits->required.empty()) return;
  const json::MemberIndex present(&value);
  for (const std::string& name : node.limits->required)
    if (!present.find(name) && !outcome.is_full())
      outcome.add(schema::required(path.field(name).in_cause()));
}

// The same place in the object, checked against another schema. Errors of unchanged values are
// ignored by the caller.
CheckResult check_node(StepBudget& work, const json::Value& value, const json::Value* old,
                       const Node& node, const Path& path);

// Keeps the outcome with the most matches.
void keep_best(std::optional<CheckResult>& best, CheckResult outcome) {
  if (!best || outcome.matches > best->matches) best = std::move(outcome);
}

void check_any_of(StepBudget& work, const json::Value& value, const json::Value* old,
                  const Limits& limits, const Path& path, CheckResult& outcome) {
  std::optional<CheckResult> best;
  for (const Node& alternative : limits.any_of) {
    CheckResult result = check_node(work, value, old, alternative, path);
    if (result.ok()) return outcome.merge(std::move(result));
    keep_best(best, std::move(result));
  }
  if (!best) return;
  outcome.add(unmatched(path, "validate at least one schema (anyOf)"));
  outcome.merge(std::move(*best));
}

void check_one_of(StepBudget& work, const json::Value& value, const json::Value* old,
                  const Limits& limits, const Path& path, CheckResult& outcome) {
  if (limits.one_of.empty()) return;
  std::optional<CheckResult> best, first_match;
  size_t matching = 0;
  for (const Node& alternative : limits.one_of) {
    CheckResult result = check_node(work, value, old, alternative, path);
    if (!result.ok()) {
      keep_best(best, std::move(result));
    } else if (++matching == 1) {
      first_match = std::move(result);
    }
  }
  if (matching == 1) return outcome.merge(std::move(*first_match));
  const std::string found = matching == 0
                                ? "Found none valid"
                                : "Found " + std::to_string(matching) + " valid alternatives";
  outcome.add(unmatched(path, "validate one and only one schema (oneOf). " + found));
  if (matching == 0) outcome.merge(std::move(*best));
}

void check_all_of(StepBudget& work, const json::Value& value, const json::Value* old,
                  const Limits& limits, const Path& path, CheckResult& outcome) {
  size_t matching = 0;
  for (const Node& part : limits.all_of) {
    CheckResult result = check_node(work, value, old, part, path);
    matching += result.ok();
    outcome.merge(std::move(result));
  }
  if (matching == limits.all_of.size()) return;
  const std::string_view none = matching == 0 ? ". None validated" : "";
  outcome.add(unmatched(path, "validate all the schemas (allOf)" + std::string(none)));
}

void check_alternatives(StepBudget& work, const json::Value& value, const json::Value* old,
                        const Limits& limits, const Path& path, CheckResult& outcome) {
  check_any_of(work, value, old, limits, path, outcome);
  check_one_of(work, value, old, limits, path, outcome);
  check_all_of(work, value, old, limits, path, outcome);
  if (limits.none_of && check_node(work, value, old, *limits.none_of, path).ok())
    outcome.add(unmatched(path, "not validate the schema (not)"));
}

// How many checks Kubernetes counts as passed for any value of this kind.
size_t constant_matches(const json::Value& value, const Node& node) {
  const bool formatted = node.limits && !node.limits->format.empty();
  const size_t typed = node.type != Type::any || formatted;
  switch (value.kind()) {
    case Kind::null:
      return 0;
    case Kind::boolean:
      return 4 + typed;
    case Kind::integer:
    case Kind::number:
    case Kind::array:
      return 6 + typed;
    case Kind::text:
      return 5 + typed + (node.limits && node.limits->is_formatted);
    case Kind::object:
      return 5 + typed;
  }
  return 0;
}

CheckResult check_node(StepBudget& work, const json::Value& value, const json::Value* old,
                       const Node& node, const Path& path) {
  CheckResult outcome;
  if (!work.spend(steps_for(value, node))) return outcome;
  outcome.matches = constant_matches(value, node);
  check_type(value, node, path, outcome);
  if (value.is_null()) {
    if (node.limits) check_allowed(value, *node.limits, path, outcome);
    work.spend(outcome.bytes / 2);
    return outcome;
  }
  if (node.limits) check_alternatives(work, value, old, *node.limits, path, outcome);
  if (value.is_text() && node.limits) check_text(value.text(), *node.limits, path, outcome);
  if (value.is_integer() || value.kind() == Kind::number) check_number(value, node, path, outcome);
  if (value.is_array()) check_elements(work, value, old, node, path, outcome);
  if (node.limits) check_allowed(value, *node.limits, path, outcome);
  if (value.is_object()) check_fields(work, value, old, node, path, outcome);
  work.spend(outcome.bytes / 2);  // for the messages
  return outcome;
}

CheckResult check_changed(StepBudget& work, const json::Value& value, const json::Value* old,
                          const Node& node, const Path& path) {
  CheckResult outcome = check_node(work, value, old, node, path);
  if (!outcome.ok() && old && *old == value) outcome = {.matches = outcome.matches};
  return outcome;
}

}  // namespace

Cause wrong_type(const json::Value& value, std::string_view type, const Path& path) {
  return mistyped(path, type, name_of(value.kind()));
}

CheckResult check_value(const json::Value& value, const json::Value* old, const Node& node,
                        const Path& path) {
  StepBudget work;
  CheckResult outcome = check_changed(work, value, old, node, path);
  if (!work.is_exhausted()) return outcome;
  // Checks were skipped, so the result of an alternative such as `not` may be wrong.
  outcome = {};
  outcome.add({"FieldValueTooMany",
               "Too many: the object is too large for the patterns, enumerations and alternatives "
               "of its schema",
               path.in_cause()});
  return outcome;
}

}  // namespace shoal::custom
