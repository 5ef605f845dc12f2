#pragma once
// Records the steps that a run has carried out, and turns them into a game day again. Pure.

#include "tools/chaos/plan/targets.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

inline constexpr size_t recorded_steps_max = 1000;  // a run keeps the last ones
inline constexpr size_t replayed_faults_max = 256;  // they must fit into a game day

// A fault or a wait, as it is written in a game day. Those with the same `step` are parallel.
struct ReplayEntry {
  size_t step = 0;
  json::Value written;
  bool operator==(const ReplayEntry&) const = default;
};
using Schedule = std::vector<ReplayEntry>;

size_t count_faults(const Schedule& schedule);

struct Replay {
  json::Value settings;  // a game day without steps
  Schedule by_selector;
  Schedule by_name;  // the same faults, on the nodes, actors and pods that they have hit
  // A role such as the primary may have moved during the run, and begins elsewhere in a new
  // installation. Each of these schedules is `by_name` with other pods of the same selectors. Empty
  // if no pod has a fixed name, or a sibling.
  std::vector<Schedule> on_other_pods;
};

void record_step(const GameStep& step, const std::vector<FaultTarget>& targets,
                 const ClusterInventory& cluster, Duration began, json::Array& steps);
// Returns the field "replay" of Run::plan.
json::Value replay_json(const GameDay& day, json::Array steps);

// Returns the last steps that began before `until`. invalid: there are none, or they are damaged.
Result<Replay> read_replay(const Run& run, Duration until);

std::string game_day_text(const json::Value& settings, const Schedule& schedule);

}  // namespace shoal::chaos
