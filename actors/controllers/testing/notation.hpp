#pragma once
// Parses objects from a short form of YAML, and prints objects and plans as text, for stories.
// Pure. Errors are Code::bad_request.
//
// The short form omits parts of the YAML and adds some fields:
//   kind: Pod                      apiVersion may be omitted
//   metadata: {name: web-1}        the namespace is `default`; the uid is pod-web-1 unless given
//   owner: ReplicaSet/web          the controller of the object
//   is: ready                      state of a pod: pending, running, ready, failed, succeeded ...
//   since: 30s                     ... for this long
// Pods and pod templates without containers get one.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers::testing {

struct Given {
  schema::KindPtr kind;
  schema::Box object;
};
Result<std::vector<Given>> objects_of(std::string_view yaml, WallTime now, const KindTable& kinds);

// Finds a kind by its plural, kind or short name. Returns null if no such kind is served.
schema::KindPtr kind_named(std::string_view name, const KindTable& kinds = KindTable::built_in());

json::Value tree_of(const schema::Kind& kind, const schema::Box& object);
// Returns the fields with their values, such as "spec.replicas" and "3", in the object's order.
std::vector<std::pair<std::string, std::string>> leaves(const json::Value& tree);
// Returns one line for each field that differs: "spec.replicas: 2 -> 3".
std::vector<std::string> differences(const json::Value& before, const json::Value& after);

// `full` also prints the content of new objects.
std::string print(const objects::Plan& plan, const objects::View& view, bool full = false);

// Parses "10s", "1m30s" or "500ms".
Result<Duration> duration_of(std::string_view text);

}  // namespace shoal::controllers::testing
