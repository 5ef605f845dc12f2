#pragma once
// The properties `changes` and `names`. The test invents the values, so it blames the program only
// for what goes wrong in comparison with another run. Each attempt therefore stands for several
// runs, which the functions judge_update() and judge_name() make.

#include "tools/sdk/tester/run.hpp"

namespace shoal::tester {

// changes.cpp

// The Change of an attempt of `names` has this path.
inline constexpr std::string_view name_path = "metadata.name";
// The longest label value. Shorter names are not likely to be refused for their length.
inline constexpr size_t label_size_max = 63;

// Both return attempts with the ending `change`. `original` is the run without faults.
std::vector<Attempt> with_changes(Harness& harness, const Attempt& original);
std::vector<Attempt> with_names(const Harness& harness, const Attempt& original);

// Returns the attempt of `names` with another name in Change::to.
Attempt with_name(Attempt attempt, const std::string& name);

enum class Direction : uint8_t { forward, backward };

// Returns an attempt that can be played. Its steps create the object as Change::from, and it makes
// no update. The backward direction swaps Change::from and Change::to first.
Attempt directed(const Harness& harness, Attempt attempt, Direction direction);

// Returns the fields by which programs usually say whether an object works.
Fields health_of(const Snapshot& snapshot);
// Whether the object fails only in `snapshot`, and not with an error that the program has chosen.
bool fails_by_mistake(const Snapshot& snapshot, const Snapshot& reference);
// Whether the program has crashed or hangs. No value excuses that.
bool is_fatal(const std::optional<Finding>& finding);

// update_verdict.cpp and name_verdict.cpp

struct ChangeVerdict {
  std::optional<Finding> finding = {};
  bool took_place = false;            // the API has accepted the change or the name
  std::optional<Attempt> twins = {};  // two objects with similar names, which remain to be judged
};
ChangeVerdict judge_update(Harness& harness, const Attempt& attempt);
ChangeVerdict judge_name(Harness& harness, const Attempt& attempt);

// change_effects.cpp

// The three snapshots by which an update is judged.
struct UpdateSnapshots {
  const Snapshot& old;      // of the object that was created with the old value
  const Snapshot& updated;  // of the same object after the update
  const Snapshot& fresh;    // of an object that was created with the new value
};

// Returns a sentence for each trace of the old spec in the result of an update, and for each part
// of the new spec that the result lacks. Pure.
std::vector<std::string> missed_effects(const scenario::Scenario& scenario, const Change& change,
                                        const UpdateSnapshots& snapshots);

}  // namespace shoal::tester
