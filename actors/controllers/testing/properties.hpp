#pragma once
// Properties that every controller must have, tested with injected faults. The comments below
// number them R1 to R12. A scenario is a list of commands as in a story, separated by blank lines
// and without results. It first runs without faults. Every run with faults must reach the same end
// state. End states omit what may differ: uids, times, generations, generated names and events.
//
// Each function returns a description of what is wrong, or an empty string.

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "actors/controllers/testing/trials.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::controllers::testing {

struct Scenario {
  std::span<const ControllerRow> rows;
  std::string text;
  // The kinds whose objects are deleted or replaced by the tests of lifetimes.
  std::vector<const schema::Kind*> primaries = {};
};

struct Run {
  std::string end_state;
  // Set if the controllers never came to rest, wrote again afterwards, or planned a write without
  // seeing their own previous ones.
  std::string trouble;
  uint64_t proposals = 0;
  uint64_t notifications = 0;
  // The specs of all pods, and the number of objects of each kind that is not only kept as history.
  std::string shape;
  std::string dangling;  // objects whose owner does not exist
};
// Called after the last command, before the faults end.
using FinalStep = std::function<void(World& world)>;
Run play(const Scenario& scenario, uint64_t seed = 1, const MakeFaults& faults = {},
         const FinalStep& final_step = {});

// Returns the lines in which two end states differ.
std::string difference(const std::string& wanted, const std::string& got);
// The end state without what records the past, such as revisions, managed fields and conditions.
std::string content_of(const objects::View& view);
// Whether a field may differ between two runs with the same result. `generated`: the object's name.
bool may_differ(const std::string& path, bool generated);
// Whether a field depends on what happened before, and not only on the current objects.
bool records_the_past(const std::string& path);
// The commands up to the first `run`: they create the objects, and controllers act on them.
Scenario beginning_of(const Scenario& scenario);
// The primary objects that exist now.
std::vector<ObjectName> primaries_in(const Scenario& scenario, World& world);

// R1, R11: all controllers' actors crash after the k-th write, for every k. Writes in flight reach
// the log later and are refused.
std::string crash_after_each_write(const Scenario& scenario);
// R2: the same, and the new incarnation starts with an outdated replica.
std::string restart_with_an_old_view(const Scenario& scenario);
// R3: each notification is lost once; then all are lost.
std::string lose_notifications(const Scenario& scenario);
// R4: notifications are repeated, delayed or lost, and everything that is ready runs in a different
// order.
std::string repeat_and_reorder_notifications(const Scenario& scenario);
// R5: half of all writes are refused.
std::string half_of_all_writes_conflict(const Scenario& scenario);
// The controllers never learn the outcome of some writes.
std::string lose_outcomes(const Scenario& scenario);
// One trial of each of the six properties above: a sample that is quick enough for every test run.
std::string try_each_fault_once(const Scenario& scenario);
// R6, R9: controllers always see their own writes, and write nothing for a minute when at rest.
std::string rest_and_see_own_writes(const Scenario& scenario);

// lifetimes.cpp
// R7: the primary objects are deleted after the k-th write, in each of the three ways. Afterwards,
// no object has an owner that does not exist.
std::string delete_owners_early(const Scenario& scenario);
// R8: each primary object is deleted, and created again under the same name as soon as it is gone.
// The result is the same as if all its dependents had disappeared first.
std::string replace_by_namesakes(const Scenario& scenario);
// Deletes an object so that it can be created again. With `rest_between`, also waits until its
// dependents are gone.
void make_room_for_namesake(World& world, const ObjectName& name, bool rest_between);
// R10: after the scenario, its first objects are written again, without a resource version.
// The result is the same as if nothing else had happened. This is only asked of scenarios that do
// nothing but change objects.
std::string return_to_first_version(const Scenario& scenario);

// spec_walk.cpp
// R10: each property of each primary object is changed and changed back, by updates without a
// resource version. Afterwards, all objects are as before. A comment in the scenario exempts a
// property: "# irreversible: statefulsets.spec.replicas leaves a claim behind".
std::string change_each_property_and_back(const Scenario& scenario);
// Finds the values that a user may try to change: all but the status, and of the metadata only the
// labels.
using Scalars = std::vector<std::pair<std::string, json::Value*>>;
void find_scalars(json::Value& value, const std::string& path, Scalars& out);
// Returns a different value of the same type.
json::Value other_than(const json::Value& value);
// R12: somebody else updates each object just before a controller's write of it is applied. No
// such update is lost, and the result is the same. The update adds an annotation; a scenario whose
// controller removes those on purpose says so in a comment: "# replaces annotations".
std::string keep_concurrent_updates(const Scenario& scenario);

}  // namespace shoal::controllers::testing
