// Turns objects and decisions into flat lists of fields, and compares those.

#include "tools/sdk/tester/state.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/controllers/testing/notation.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::tester {
namespace {

// The parts of a decision that are not objects become fields of the primary object. Their names
// continue the sentence "answers with".
constexpr const char* error_field = "an error";
constexpr const char* read_field_prefix = "a read of ";

State state_of(const Call& call) {
  State state;
  Fields& primary = state[id_of(json::parse_or_null(call.request.object))];
  if (call.other_read)
    primary[read_field_prefix + call.other_read->kind.kind] = call.other_read->name;
  if (std::holds_alternative<std::string>(call.decision.outcome)) {
    primary[error_field] = "";
    return state;
  }

  if (const auto* desired = std::get_if<external::Desired>(&call.decision.outcome)) {
    primary.merge(fields_of(json::Members{{"status", json::parse_or_null(desired->status)}}));
    if (desired->finalizer) primary["the finalizer"] = "";
    for (const auto& text : desired->children) {
      const auto child = json::parse_or_null(text);
      state[id_of(child)].merge(fields_of(child));
    }
  }

  for (const auto& unit : units_of(call.decision))
    for (const auto& operation : unit.operations) {
      const auto object = json::parse_or_null(operation.object);
      Fields& fields = state[id_of(object)];
      fields.merge(fields_of(object));
      if (operation.verb == external::Verb::delete_) fields["the deletion"] = "";
    }

  for (const auto& actor : call.decision.actors)
    state[{"actor", actor.name}] = fields_of(
        json::Members{{"type", actor.type}, {"config", json::parse_or_null(actor.config)}});
  return state;
}

// Describes one side of a difference between two decisions. `value` belongs to that side.
std::string decision_text(const Difference& difference, const std::optional<std::string>& value) {
  const std::string title = difference.object.title();
  if (difference.field.empty()) return (value ? "asks for " : "does not ask for ") + title;
  if (!value) return fmt::format("answers without {} for {}", difference.field, title);
  return fmt::format("answers with {}{} for {}", difference.field,
                     value->empty() ? "" : " = " + shortened(*value), title);
}

// Returns the values of all objects that the call has got, both plain and in base64.
std::set<std::string> input_values(const Call& call) {
  auto inputs = call.request.children;
  inputs.push_back(call.request.object);
  for (const auto& [read, objects] : call.reads)
    inputs.insert(inputs.end(), objects.items.begin(), objects.items.end());

  std::set<std::string> values;
  for (const auto& input : inputs)
    for (const auto& [path, value] : fields_of(json::parse_or_null(input)))
      values.insert({value, encode_base64(value)});
  return values;
}

void add_differences(const ObjectId& id, const Fields& left, const Fields& right,
                     std::vector<Difference>& found) {
  for (const auto& [path, value] : left) {
    const auto other = right.find(path);
    if (other == right.end())
      found.push_back({.object = id, .field = path, .left = value});
    else if (other->second != value)
      found.push_back({.object = id, .field = path, .left = value, .right = other->second});
  }
  for (const auto& [path, value] : right)
    if (!left.contains(path)) found.push_back({.object = id, .field = path, .right = value});
}

// Looks for two objects of one kind, of which each decision asks for only one.
std::optional<Disagreement> disagreement_on_names(const std::vector<Difference>& all) {
  for (const auto& one : all)
    for (const auto& other : all) {
      const bool only_left_has_one = one.field.empty() && one.left;
      const bool only_right_has_other = other.field.empty() && other.right;
      if (only_left_has_one && only_right_has_other && one.object.kind == other.object.kind)
        return Disagreement{.of_names = true,
                            .left = decision_text(one, one.left),
                            .right = decision_text(other, other.right)};
    }
  return std::nullopt;
}

}  // namespace

ObjectId id_of(const json::Value& object) {
  const json::Value& metadata = json::at(object, "metadata");
  const std::string namespace_ = json::text_at(metadata, "namespace", "default");
  const std::string prefix = namespace_ == "default" ? "" : namespace_ + "/";
  return {json::text_at(object, "kind"), prefix + json::text_at(metadata, "name")};
}

Fields fields_of(const json::Value& object) {
  const auto leaves = controllers::testing::leaves(object);
  return {leaves.begin(), leaves.end()};
}

bool is_terminating(const json::Value& object) {
  return json::at(object, "metadata").find("deletionTimestamp") != nullptr;
}

bool has_owner(const json::Value& object) {
  return !json::list_at(object, {"metadata", "ownerReferences"}).empty();
}

json::Value as_written(json::Value object) {
  json::Value metadata;
  for (const char* key : {"name", "namespace", "labels", "annotations"})
    if (const auto* value = json::at(object, "metadata").find(key)) metadata.set(key, *value);
  object.set("metadata", std::move(metadata));
  object.erase("status");
  return object;
}

void set_name(json::Value& object, json::Value name) {
  object.find("metadata")->set("name", std::move(name));
}

ObjectId id_of_actor(const ObjectId& owner, const external::DesiredActor& actor) {
  return {"actor", owner.name + "/" + actor.name};
}

Fields fields_of_actor(const external::DesiredActor& actor) {
  return fields_of(json::Members{{"config", json::parse_or_null(actor.config)}});
}

std::set<ObjectId> desired_children(const external::Decision& decision) {
  std::set<ObjectId> children;
  if (const auto* desired = std::get_if<external::Desired>(&decision.outcome))
    for (const auto& text : desired->children) children.insert(id_of(json::parse_or_null(text)));
  return children;
}

std::span<const external::Unit> units_of(const external::Decision& decision) {
  if (const auto* desired = std::get_if<external::Desired>(&decision.outcome))
    return desired->units;
  if (const auto* plan = std::get_if<external::Plan>(&decision.outcome)) return plan->units;
  return {};
}

Fields new_secrets(const Call& call) {
  Fields secrets;
  for (const auto& [id, fields] : state_of(call))
    for (const auto& [path, value] : fields) {
      const bool is_entry = path.starts_with("data.") || path.starts_with("stringData.");
      if (id.kind == "Secret" && is_entry) secrets[path + " of " + id.title()] = value;
    }
  if (secrets.empty()) return secrets;

  const std::set<std::string> known = input_values(call);
  std::erase_if(secrets, [&](const auto& secret) {
    const auto& [field, value] = secret;
    return known.contains(value) || known.contains(encode_base64(value));
  });
  return secrets;
}

std::vector<Difference> differences(const State& left, const State& right,
                                    const scenario::Scenario& scenario) {
  std::vector<Difference> found;
  for (const auto& [id, fields] : left) {
    if (right.contains(id))
      add_differences(id, fields, right.at(id), found);
    else
      found.push_back({.object = id, .left = ""});
  }
  for (const auto& [id, fields] : right)
    if (!left.contains(id)) found.push_back({.object = id, .right = ""});

  std::erase_if(found, [&](const Difference& difference) {
    return scenario::ignores(scenario, difference.object.kind, difference.field);
  });
  return found;
}

std::optional<Disagreement> disagreement(const Call& left, const Call& right,
                                         const scenario::Scenario& scenario) {
  // Most decisions are identical, and their bytes are cheaper to compare than their fields.
  const auto bytes = [](const Call& call) {
    return mail::encode(external::FromProgram(call.decision)).bytes;
  };
  if (bytes(left) == bytes(right)) return std::nullopt;

  const auto all = differences(state_of(left), state_of(right), scenario);
  if (all.empty()) return std::nullopt;
  if (auto on_names = disagreement_on_names(all)) return on_names;

  // A new password must be unpredictable, and other objects may contain its hash.
  const Fields left_secrets = new_secrets(left);
  const Fields right_secrets = new_secrets(right);
  if (left_secrets.size() == right_secrets.size() && left_secrets != right_secrets)
    return std::nullopt;

  // An error or another read is the cause of the other differences.
  const auto cause = std::ranges::find_if(all, [](const Difference& one) {
    return one.field == error_field || one.field.starts_with(read_field_prefix);
  });
  const Difference& shown = cause == all.end() ? all.front() : *cause;
  return Disagreement{.of_names = shown.field.starts_with(read_field_prefix),
                      .left = decision_text(shown, shown.left),
                      .right = decision_text(shown, shown.right)};
}

std::string describe(const external::Reconcile& request) {
  const auto object = json::parse_or_null(request.object);
  const json::Value* spec = object.find("spec");
  return fmt::format("reconcile {} ({}{} {}){}", id_of(object).title(),
                     is_terminating(object) ? "terminating, " : "", request.children.size(),
                     request.children.size() == 1 ? "child" : "children",
                     spec ? " with the spec " + shortened(json::print(*spec)) : "");
}

}  // namespace shoal::tester
