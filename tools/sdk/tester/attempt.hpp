#pragma once
// An Attempt says what one run does, and an Outcome says what has happened in it. Plain values.

#include "actors/controllers/runner/external_controller.hpp"
#include "actors/controllers/testing/trials.hpp"
#include "tools/sdk/tester/generate.hpp"
#include "tools/sdk/tester/real_actors.hpp"

namespace shoal::tester {

using Steps = std::vector<scenario::Step>;

// These stand in for the number of a step: before the first step, and after the last one.
inline constexpr size_t given_step = 0;
inline constexpr size_t ending_step = SIZE_MAX;

// The phase that follows the last step.
enum class Ending : uint8_t {
  deletion,          // of the primary objects; nothing may hang or be left behind
  rest,              // time passes; reconciles must not write
  replacement,       // the primary objects are deleted, and created again at once
  slow_replacement,  // the same, after their dependents are gone
  exploration,       // all fields are changed, only to collect calls with other inputs
  time,              // months pass; work that becomes due must have a timer
  twin,              // a copy of a primary object comes and goes
  twin_elsewhere,    // the same, with the same name in another namespace
  generated,         // a deletion in which only the errors of the program count
  change,            // Attempt::change is made if it has an update, and a deletion follows
};

// Replaces an object of the scenario, for the property `inputs`.
struct Generated {
  size_t step = given_step;  // the step that applies the object
  std::string title;         // of the object: "Secret a"
  Variant variant = {};      // without a path, the object is left out
  // Returns a text such as "Secret a without data".
  std::string text() const;
};

// The subject of the properties `changes` and `names`: a primary object that the steps apply only
// once. Other steps that fail do not end such a run, because they may need the original object.
struct Change {
  size_t step = 0;        // the step that applies the object
  std::string title;      // of the object: "Widget a"
  Variant from;           // the object is created like this
  Variant to;             // its path is empty if the change is an update of the scenario itself
  bool updates = false;   // after the last step, the object becomes `to`
  bool restarts = false;  // the controller restarts, and sees the update only then
  // Returns a text such as "spec.size of Widget a from 1 to 2".
  std::string text() const;
};

struct Attempt {
  Steps steps;
  // The seed of the World, and the faults of the cluster.
  controllers::testing::Trial trial = {};
  Ending ending = Ending::deletion;

  // A run with a variation has no faults, and shows what may differ by chance. Each number above 0
  // gives another date and other resource versions. Odd numbers make the program slow, and numbers
  // above 2 give real actors more time. Such a run goes on after an unmet expectation.
  unsigned variation = 0;
  // The Outcome::times of another run. This run waits so that it is never ahead of that one.
  std::vector<MonoTime> pace = {};

  // Whether the primary objects are deleted as soon as an actor has begun its work outside.
  bool deletes_at_outside_work = false;
  // The call of a real actor that is interrupted, counted from the beginning of the run.
  CallFault call_fault = {};

  // Set if and only if the ending is `generated`.
  std::optional<Generated> generated = {};
  // Set if the ending is `change`. With the ending `twin`, it names the object to copy.
  std::optional<Change> change = {};
  // The position of a field in which the twin differs, below TwinOutcome::fields.
  std::optional<size_t> twin_field = {};
  // The name of the twin. Empty: any name other than that of the original.
  std::string twin_name = {};

  bool interrupts_call() const { return call_fault.call > 0; }
};

struct TwinOutcome {
  std::map<std::string, Finding> conflicts;  // by what the two objects share
  size_t fields = 0;                         // the number of fields in which the twin could differ
  bool works = false;                        // the program has treated the twin like the original
};

// The result of the program's work, while the object of a Change lives and the cluster is at rest.
struct Snapshot {
  // The objects of the program and of the scenario, and the configs of scripted actors.
  State objects;
  Resources resources;
  // The objects that the program has created, and that still exist.
  std::set<ObjectId> created;
  // The children that the last decisions list.
  std::set<ObjectId> desired;
  // Whether the program has written only primary objects, runs no scripted actor, and has changed
  // nothing outside.
  bool idle = false;
  // The number of pods in all namespaces.
  size_t pods = 0;
  // A primary object whose reconcile fails, if there is one.
  std::optional<controllers::FailingObject> failing;
  // Whether one of the last decisions is an error that the program has not raised on purpose.
  bool accidental = false;
  // Whether one of the last decisions has an Event of the type Warning.
  bool warns = false;
  // The story up to this moment.
  Story story;
};

// The state after a step, which runs with faults are compared by.
struct Checkpoint {
  State state;              // includes the resources of the fake
  size_t story_length = 0;  // the lines of Outcome::story that led to it
};

struct Outcome {
  // The first problem. The run has ended with it.
  std::optional<Finding> finding;
  Story story;
  // Remarks for the report. Only those of the run without faults are shown.
  std::vector<std::string> notes;

  // By the number of the step. With the ending `deletion`, each write that settles has one. A
  // replacement has only that of `ending_step`.
  std::map<size_t, Checkpoint> checkpoints;
  // The numbers of the steps that have failed.
  std::set<size_t> unmet;
  // The simulated times at which steps began and checkpoints were taken.
  std::vector<MonoTime> times;

  // The places at which faults can be injected: the numbers of the program's proposals, and the
  // count of all notifications.
  std::vector<uint64_t> proposals;
  uint64_t notifications = 0;

  // Whether a timer of the program has caused a write. Checkpoints then depend on the time.
  bool follows_time = false;
  // Whether the input of a call has listed a refused write.
  bool saw_refusals = false;
  // Whether the API has refused the generated object, the changed one or the twin. The run has
  // then tested nothing.
  bool refused = false;

  OutsideRecord outside;
  // Whether the fake had more resources of a kind at a checkpoint than at the beginning.
  bool added_resources = false;
  // Only with the endings `twin` and `twin_elsewhere`.
  TwinOutcome twin;
  // Only with the ending `change`. Each is unset if the run has not got that far.
  std::optional<Snapshot> after_creation;
  std::optional<Snapshot> after_update;

  // Returns the story up to the checkpoint of this step, which must exist.
  Story story_until(size_t step) const {
    Story beginning = story;
    beginning.resize(checkpoints.at(step).story_length);
    return beginning;
  }
};

}  // namespace shoal::tester
