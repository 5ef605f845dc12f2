#pragma once
// State holds objects in a form in which they can be compared: those of a cluster, or those that a
// decision asks for. Pure.

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "tools/sdk/scenario/scenario.hpp"
#include "tools/sdk/tester/session.hpp"

namespace shoal::tester {

struct ObjectId {
  std::string kind;  // also "actor", or a kind of the outside system
  std::string name;  // NAMESPACE/NAME, or only NAME in the default namespace; empty: the whole kind
  std::string title() const { return name.empty() ? kind : kind + " " + name; }
  auto operator<=>(const ObjectId&) const = default;
};
// The leaves of an object as texts, by their paths, such as spec.ports[0].name.
using Fields = std::map<std::string, std::string>;
using State = std::map<ObjectId, Fields>;

// A field in all objects of a kind.
struct FieldOfKind {
  std::string kind;
  std::string path;
  auto operator<=>(const FieldOfKind&) const = default;
};

ObjectId id_of(const json::Value& object);
Fields fields_of(const json::Value& object);
bool is_terminating(const json::Value& object);
bool has_owner(const json::Value& object);
// Returns the object as its user would write it: without a status, and without what the server adds
// to the metadata.
json::Value as_written(json::Value object);
// The object must have metadata.
void set_name(json::Value& object, json::Value name);

// A state holds an actor like an object whose only field is its config.
ObjectId id_of_actor(const ObjectId& owner, const external::DesiredActor& actor);
Fields fields_of_actor(const external::DesiredActor& actor);

// Returns the children that the decision lists. A plan or an error lists none.
std::set<ObjectId> desired_children(const external::Decision& decision);
// Returns the explicit writes of the decision.
std::span<const external::Unit> units_of(const external::Decision& decision);
// Returns the values that the decision puts into Secrets, except those that its inputs contain.
// The keys look like "data.key of Secret a".
Fields new_secrets(const Call& call);

struct Difference {
  ObjectId object;
  // The path of the field. Empty if only one state has the object.
  std::string field;
  // The values in the two states. One is unset if that state lacks the field or the object.
  std::optional<std::string> left;
  std::optional<std::string> right;
};
// Omits what the scenario ignores.
std::vector<Difference> differences(const State& left, const State& right,
                                    const scenario::Scenario& scenario);

struct Disagreement {
  // Whether the decisions ask for objects of the same kind under different names.
  bool of_names = false;
  // What each decision does differently, such as "asks for ConfigMap a".
  std::string left;
  std::string right;
};
// Compares two decisions for the same input. Events, the text of an error and the time of the next
// reconcile do not count. Decisions that put different new values into a Secret always agree.
std::optional<Disagreement> disagreement(const Call& left, const Call& right,
                                         const scenario::Scenario& scenario);

// Returns a text such as "reconcile Website blog (2 children) with the spec {...}".
std::string describe(const external::Reconcile& request);

}  // namespace shoal::tester
