#pragma once
// Records the steps that a run has carried out, and turns them into a game day again. Pure.

#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

inline constexpr size_t recorded_steps_max = 1000;  // a run keeps the last ones
inline constexpr size_t replayed_faults_max = 256;  // they must fit into a game day

// One fault or one wait of a schedule.
struct ReplayEntry {
  // The position of its step in the record. The entries of one step are adjacent, and run in
  // parallel.
  size_t step = 0;
  // The fault or the wait, as it is written in a game day.
  json::Value written;
  bool operator==(const ReplayEntry&) const = default;
};
using Schedule = std::vector<ReplayEntry>;

// Returns the number of entries that are not waits.
size_t count_faults(const Schedule& schedule);

// The recorded steps of a run, in several forms. Each schedule has at least one fault.
struct Replay {
  // A game day without steps.
  json::Value settings;
  // The faults as they were written, such as "a follower" or "a pod of app=web".
  Schedule by_selector;
  // The same faults, on the nodes, actors and pods that they have hit.
  Schedule by_name;
  // A role such as the primary may have moved during the run, and begins elsewhere in a new
  // installation. Each of these schedules is `by_name` with other pods of the same selectors. Empty
  // if no pod has both a fixed name and a sibling.
  std::vector<Schedule> on_other_pods;
};

// Appends the record of a step to `steps`, and drops the oldest one if the list is full. `began`
// counts from the start of the run.
void record_step(const GameStep& step, const std::vector<FaultTarget>& targets,
                 const ClusterInventory& cluster, Duration began, json::Array& steps);

// Returns the field "replay" of Run::plan. `steps` come from record_step().
json::Value replay_json(const GameDay& day, json::Array steps);

// Returns the last steps that began before `until`. invalid: there are none, or they are damaged.
Result<Replay> read_replay(const Run& run, Duration until);

// Returns the YAML of a game day with these settings and steps.
std::string game_day_text(const json::Value& settings, const Schedule& schedule);

}  // namespace shoal::chaos
