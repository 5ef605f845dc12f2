#include "tools/sdk/tester/state.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "actors/controllers/testing/notation.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/mail/mail.hpp"

namespace shoal::tester {
namespace {

// The parts of a decision that are not objects are fields of the primary object.
State state_of(const Call& call) {
  State state;
  Fields& own = state[id_of(json::parse_or_null(call.request.object))];
  if (call.other_read) own["a read of " + call.other_read->kind.kind] = call.other_read->name;
  if (std::holds_alternative<std::string>(call.decision.outcome)) {
    own["an error"] = "";
    return state;
  }
  if (const auto* desired = std::get_if<external::Desired>(&call.decision.outcome)) {
    json::Value wrapped;
    wrapped.set("status", json::parse_or_null(desired->status));
    own.merge(fields_of(wrapped));
    if (desired->finalizer) own["the finalizer"] = "";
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
  for (const auto& actor : call.decision.actors) {
    json::Value wrapped;
    wrapped.set("type", actor.type);
    wrapped.set("config", json::parse_or_null(actor.config));
    state[{"actor", actor.name}] = fields_of(wrapped);
  }
  return state;
}

std::string decision_text(const Difference& difference, const std::optional<std::string>& value) {
  const std::string title = difference.object.title();
  if (difference.field.empty()) return (value ? "asks for " : "does not ask for ") + title;
  if (!value) return fmt::format("answers without {} for {}", difference.field, title);
  return fmt::format("answers with {}{} for {}", difference.field,
                     value->empty() ? "" : " = " + shortened(*value), title);
}

}  // namespace

std::span<const external::Unit> units_of(const external::Decision& decision) {
  if (const auto* desired = std::get_if<external::Desired>(&decision.outcome))
    return desired->units;
  if (const auto* plan = std::get_if<external::Plan>(&decision.outcome)) return plan->units;
  return {};
}

Fields new_secrets(const Call& call) {
  Fields found;
  for (const auto& [id, fields] : state_of(call))
    for (const auto& [path, value] : fields)
      if (id.kind == "Secret" && (path.starts_with("data.") || path.starts_with("stringData.")))
        found[path + " of " + id.title()] = value;
  if (found.empty()) return found;
  auto inputs = call.request.children;
  inputs.push_back(call.request.object);
  for (const auto& [read, objects] : call.reads)
    inputs.insert(inputs.end(), objects.items.begin(), objects.items.end());
  std::set<std::string> known;
  for (const auto& input : inputs)
    for (const auto& [path, value] : fields_of(json::parse_or_null(input)))
      known.insert({value, encode_base64(value)});
  std::erase_if(found, [&](const auto& one) {
    return known.contains(one.second) || known.contains(encode_base64(one.second));
  });
  return found;
}

ObjectId id_of(const json::Value& object) {
  const scenario::Object named{json::Members{{"metadata", json::at(object, "metadata")}}};
  const std::string place = named.namespace_();
  return {json::text_at(object, "kind"), (place == "default" ? "" : place + "/") + named.name()};
}

Fields fields_of(const json::Value& object) {
  const auto leaves = controllers::testing::leaves(object);
  return {leaves.begin(), leaves.end()};
}

std::vector<Difference> differences(const State& left, const State& right,
                                    const scenario::Scenario& scenario) {
  std::vector<Difference> found;
  for (const auto& [id, fields] : left) {
    const auto other = right.find(id);
    if (other == right.end()) {
      found.push_back({id, "", "", std::nullopt});
      continue;
    }
    for (const auto& [path, value] : fields) {
      const auto same = other->second.find(path);
      if (same == other->second.end())
        found.push_back({id, path, value, std::nullopt});
      else if (same->second != value)
        found.push_back({id, path, value, same->second});
    }
    for (const auto& [path, value] : other->second)
      if (!fields.contains(path)) found.push_back({id, path, std::nullopt, value});
  }
  for (const auto& [id, fields] : right)
    if (!left.contains(id)) found.push_back({id, "", std::nullopt, ""});
  std::erase_if(found, [&](const Difference& difference) {
    return scenario::ignores(scenario, difference.object.kind, difference.field);
  });
  return found;
}

std::optional<Disagreement> disagreement(const Call& left, const Call& right,
                                         const scenario::Scenario& scenario) {
  const auto bytes = [](const Call& call) {
    return mail::encode(external::FromProgram(call.decision)).bytes;
  };
  if (bytes(left) == bytes(right)) return std::nullopt;
  const auto all = differences(state_of(left), state_of(right), scenario);
  if (all.empty()) return std::nullopt;
  for (const auto& one : all)
    for (const auto& other : all)
      if (one.field.empty() && other.field.empty() && one.left && other.right &&
          one.object.kind == other.object.kind)
        return Disagreement{true, decision_text(one, one.left), decision_text(other, other.right)};
  // A new password must be unpredictable, and other objects may contain its hash.
  const Fields secrets = new_secrets(left), other_secrets = new_secrets(right);
  if (secrets.size() == other_secrets.size() && secrets != other_secrets) return std::nullopt;
  // An error or another read is the cause of the other differences.
  const auto cause = std::ranges::find_if(all, [](const Difference& one) {
    return one.field == "an error" || one.field.starts_with("a read of ");
  });
  const Difference& first = cause == all.end() ? all.front() : *cause;
  return Disagreement{first.field.starts_with("a read of "), decision_text(first, first.left),
                      decision_text(first, first.right)};
}

std::string describe(const external::Reconcile& request) {
  const auto object = json::parse_or_null(request.object);
  const bool terminating = json::at(object, "metadata").find("deletionTimestamp") != nullptr;
  const json::Value* spec = object.find("spec");
  return fmt::format("reconcile {} ({}{} {}){}", id_of(object).title(),
                     terminating ? "terminating, " : "", request.children.size(),
                     request.children.size() == 1 ? "child" : "children",
                     spec ? " with the spec " + shortened(json::print(*spec)) : "");
}

}  // namespace shoal::tester
