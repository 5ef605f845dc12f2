#pragma once
// ChaosPlan is the sequence of steps that follows from a game day and a seed. Selectors are
// resolved only when a step runs, because the leader and the pods change. Each step has a random
// number that chooses among the matches. Pure.

#include <optional>
#include <string>
#include <vector>

#include "tools/chaos/plan/game_day.hpp"

namespace shoal::chaos {

struct ChaosPlan {
  GameDay day;
  uint64_t seed = 0;  // determines the order of the steps, the pauses and the choices
  std::vector<std::string> left_out;  // the steps and probes that cannot run, each with its reason
  bool explores = false;  // the steps are drawn while it runs (tools/chaos/search/explorer.hpp)
  bool attacks_target = false;  // most of the drawn faults hit the user's pods
  bool spares_pods = false;     // a step that kills a pod was left out
};

struct PlannedStep {
  const GameStep* step = nullptr;  // points into the plan
  uint64_t choice = 0;             // the random number for choose_targets()
  Duration pause{0};               // the time to wait before the step
};

// Returns the step with this index, from 0. A plan with a length repeats its steps without an end.
std::optional<PlannedStep> planned_step(const ChaosPlan& plan, size_t index);

// The length of the game day, or else the time that its steps take without recoveries.
Duration planned_length(const ChaosPlan& plan);

// Both list the steps that fit into the length if the cluster recovers at once, at most 2,000.
std::string plan_text(const ChaosPlan& plan);
json::Value plan_json(const ChaosPlan& plan);

}  // namespace shoal::chaos
