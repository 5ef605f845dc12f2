#pragma once
// State holds objects in a form in which they can be compared: those of a cluster, or those that a
// decision asks for. Pure.

#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "tools/sdk/scenario/scenario.hpp"
#include "tools/sdk/tester/session.hpp"

namespace shoal::tester {

struct ObjectId {
  std::string kind, name;
  std::string title() const { return name.empty() ? kind : kind + " " + name; }
  auto operator<=>(const ObjectId&) const = default;
};
using Fields = std::map<std::string, std::string>;  // by path
using State = std::map<ObjectId, Fields>;

ObjectId id_of(const json::Value& object);
Fields fields_of(const json::Value& object);

std::span<const external::Unit> units_of(const external::Decision& decision);
// Returns the values that the decision puts into Secrets, except those that its inputs contain.
// The keys look like "data.key of Secret a".
Fields new_secrets(const Call& call);

struct Difference {
  ObjectId object;
  std::string field;                       // empty: only one state has the object
  std::optional<std::string> left, right;  // unset: that state lacks the field or the object
};
// Omits what the scenario ignores.
std::vector<Difference> differences(const State& left, const State& right,
                                    const scenario::Scenario& scenario);

// Compares two decisions for the same input. Events, the text of an error and the time of the next
// reconcile do not count. Decisions that put different new values into a Secret always agree.
struct Disagreement {
  bool of_names = false;    // they ask for objects of the same kind under different names
  std::string left, right;  // "asks for ConfigMap a"
};
std::optional<Disagreement> disagreement(const Call& left, const Call& right,
                                         const scenario::Scenario& scenario);

// "reconcile Website blog (2 children) with spec {...}"
std::string describe(const external::Reconcile& request);

}  // namespace shoal::tester
