#include "tools/sdk/scenario/scenario.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/plan/game_day.hpp"

namespace shoal::scenario {
namespace {

constexpr size_t shown_bytes_max = 120;

std::string shown(const json::Value& value) {
  const std::string text = json::print(value);
  if (text.size() <= shown_bytes_max) return text;
  return json::repair_utf8(text.substr(0, shown_bytes_max)) + "...";
}

// Returns the fields that do not only say which object is meant.
json::Value content_of(const Object& object) {
  json::Value rest = object.tree;
  rest.erase("apiVersion");
  rest.erase("kind");
  auto* metadata = rest.find("metadata");
  if (!metadata || !metadata->is_object()) return rest;
  metadata->erase("name");
  metadata->erase("namespace");
  if (metadata->members().empty()) rest.erase("metadata");
  return rest;
}

// The API omits most fields that have such a value.
bool is_omitted(const json::Value& value) {
  for (const json::Value& zero : {json::Value(), json::Value(0), json::Value(false),
                                  json::Value(""), json::Value::array(), json::Value::object()})
    if (value == zero) return true;
  return false;
}

std::string mismatch_at(const std::string& path, const json::Value& pattern,
                        const json::Value& value);

std::string mismatch_in_members(const std::string& path, const json::Value& pattern,
                                const json::Value& value) {
  for (const auto& [key, part] : pattern.members()) {
    auto why = mismatch_at(path.empty() ? key : path + "." + key, part, json::at(value, key));
    if (!why.empty()) return why;
  }
  return "";
}

// Each element of the pattern must match one of the elements, in any order.
std::string mismatch_in_elements(const std::string& path, const json::Value& pattern,
                                 const json::Array& elements) {
  for (const auto& part : pattern.elements()) {
    const auto matches = [&](const auto& one) { return mismatch_at("", part, one).empty(); };
    if (std::ranges::any_of(elements, matches)) continue;
    if (elements.size() == 1) return mismatch_at(path + "[0]", part, elements[0]);
    return fmt::format("{} has no element with {}", path, shown(part));
  }
  return "";
}

std::string mismatch_at(const std::string& path, const json::Value& pattern,
                        const json::Value& value) {
  if (value.is_null() && is_omitted(pattern)) return "";
  if (pattern.is_object() && (value.is_object() || value.is_null()))
    return mismatch_in_members(path, pattern, value);
  if (pattern.is_array() && value.is_array() && !pattern.elements().empty())
    return mismatch_in_elements(path, pattern, value.elements());
  if (pattern == value) return "";
  if (value.is_null()) return fmt::format("{} is not set, but should be {}", path, shown(pattern));
  if (pattern.is_null()) return fmt::format("{} is {}, but should not be set", path, shown(value));
  return fmt::format("{} is {}, not {}", path, shown(value), shown(pattern));
}

json::Value with_config(json::Value report, const json::Value& config) {
  if (report.is_object())
    for (auto& member : report.members()) member.value = with_config(member.value, config);
  if (report.is_array())
    for (auto& element : report.elements()) element = with_config(element, config);
  const auto keys = split_at(report.text_or_empty(), '.');
  if (keys.front() != "$config") return report;
  const json::Value* found = &config;
  for (size_t i = 1; i < keys.size(); ++i) found = &json::at(*found, keys[i]);
  return *found;
}

// Returns the words before the objects of a step.
std::string verb_text(const Step& step) {
  using enum Step::Verb;
  if (step.verb == apply) return "apply";
  if (step.verb == patch) return "patch";
  if (step.verb == status) return "set the status of";
  if (step.verb == remove) return "delete";
  if (!step.count) return "expect";
  return *step.count == 0 ? "expect no" : fmt::format("expect {} of", *step.count);
}

}  // namespace

std::string Object::api_version() const {
  return json::text_at(tree, "apiVersion");
}

std::string Object::kind() const {
  return json::text_at(tree, "kind");
}

std::string Object::namespace_() const {
  return json::text_at(json::at(tree, "metadata"), "namespace", "default");
}

std::string Object::name() const {
  return json::text_at(json::at(tree, "metadata"), "name");
}

std::string Object::title() const {
  if (name().empty()) return kind();
  return kind() + " " + (namespace_() == "default" ? "" : namespace_() + "/") + name();
}

std::string describe(const Step& step) {
  using enum Step::Verb;
  if (step.verb == wait) return "wait " + chaos::duration_text(step.duration);
  if (step.verb == report) return "the actor " + step.actor + " reports " + shown(step.report);
  std::vector<std::string> parts;
  for (const auto& object : step.objects) {
    const auto content = content_of(object);
    const bool details = step.objects.size() == 1 && !content.members().empty();
    parts.push_back(object.title() + (details ? ": " + shown(content) : ""));
  }
  return fmt::format("{} {}{}", verb_text(step), fmt::join(parts, ", "),
                     step.cascade == "background" ? "" : " (" + step.cascade + ")");
}

std::string mismatch(const json::Value& pattern, const json::Value& value) {
  return mismatch_at("", pattern, value);
}

std::string mismatch(const Object& pattern, const json::Value& object) {
  const std::string name = json::text_at(json::at(object, "metadata"), "name");
  if (!pattern.name().empty() && pattern.name() != name) return "its name is " + name;
  return mismatch_at("", content_of(pattern), object);
}

std::string unmet(const Step& step, const Object& pattern, const std::vector<json::Value>& found) {
  std::vector<std::string> matching;
  std::string miss;
  for (const auto& tree : found) {
    const Object object{tree};
    if (!pattern.name().empty() && pattern.name() != object.name()) continue;
    const auto why = mismatch(pattern, tree);
    if (why.empty()) matching.push_back(object.title());
    if (!why.empty() && miss.empty()) miss = object.title() + ": " + why;
  }
  if (step.count ? matching.size() == *step.count : !matching.empty()) return "";
  if (step.count && *step.count == 0) return matching.front() + " exists";
  if (matching.empty()) return miss.empty() ? "there is no " + pattern.title() : miss;
  return fmt::format("the number of matching objects of kind {} is {}, not {}", pattern.kind(),
                     matching.size(), *step.count);
}

bool runs_actors(const Scenario& scenario, std::string_view type) {
  return scenario.outside && std::ranges::count(scenario.actors, type, &ActorRule::type) == 0;
}

const ActorRule* rule_for(const Scenario& scenario, std::string_view type,
                          const json::Value& config) {
  for (const auto& rule : scenario.actors)
    if (rule.type == type && (rule.config.is_null() || mismatch(rule.config, config).empty()))
      return &rule;
  return nullptr;
}

json::Value report_of(const ActorRule& rule, const json::Value& config) {
  return with_config(rule.report, config);
}

bool ignores(const Scenario& scenario, std::string_view kind, std::string_view field) {
  return std::ranges::any_of(scenario.ignore, [&](const Ignored& ignored) {
    if (ignored.kind != kind || !field.starts_with(ignored.field)) return false;
    const auto rest = field.substr(ignored.field.size());
    return ignored.field.empty() || rest.empty() || rest[0] == '.' || rest[0] == '[';
  });
}

}  // namespace shoal::scenario
