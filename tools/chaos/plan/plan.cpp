// Derives the steps of a plan from its seed, and prints the plan for --dry-run.

#include "tools/chaos/plan/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "schema/base/random.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t listed_steps_max = 2000;
constexpr Duration one_time_fault = 100ms;  // the assumed length of a fault that happens once

// Returns independent numbers for each index, so that a step does not depend on earlier ones.
Random random_at(uint64_t seed, uint64_t index) {
  return Random(Random(seed).next() ^ Random(index).next());
}

// Returns the index in plan.day.steps of the step that the plan carries out as number `index`.
size_t step_in_game_day(const ChaosPlan& plan, size_t index) {
  const size_t steps = plan.day.steps.size();
  if (!plan.day.shuffled) return index % steps;

  std::vector<size_t> order(steps);
  std::iota(order.begin(), order.end(), 0);
  Random of_round = random_at(~plan.seed, index / steps);
  for (size_t i = steps; i > 1; --i) std::swap(order[i - 1], order[of_round.below(i)]);
  return order[index % steps];
}

// Returns how long a step takes without its pause and its recovery.
Duration least_time(const GameStep& step) {
  Duration longest = step.wait;
  for (const auto& fault : step.faults) {
    const Duration lasts =
        happens_once(fault.spec.type) ? one_time_fault : Duration(fault.spec.duration.ns());
    longest = std::max(longest, fault.after + lasts);
  }
  return longest;
}

struct ListedStep {
  Duration earliest;  // when it begins if the cluster always recovers at once
  const GameStep* step;
};

std::vector<ListedStep> listed_steps(const ChaosPlan& plan) {
  if (plan.explores) return {};

  std::vector<ListedStep> steps;
  Duration previous_end{0};
  while (steps.size() < listed_steps_max) {
    const auto planned = planned_step(plan, steps.size());
    if (!planned) break;
    const Duration begin = previous_end + planned->pause;
    if (plan.day.length && begin >= *plan.day.length) break;

    steps.push_back({.earliest = begin, .step = planned->step});
    previous_end = begin + least_time(*planned->step);
  }
  return steps;
}

json::Value texts_json(const std::vector<std::string>& texts) {
  return json::Array(texts.begin(), texts.end());
}

}  // namespace

std::optional<PlannedStep> planned_step(const ChaosPlan& plan, size_t index) {
  const auto& steps = plan.day.steps;
  if (steps.empty() || (!plan.day.length && index >= steps.size())) return std::nullopt;

  Random random = random_at(plan.seed, index);
  PlannedStep planned{.step = &steps[step_in_game_day(plan, index)], .choice = random.next()};
  if (index > 0 && !planned.step->faults.empty()) {
    // The pause varies from 50% to 150%, so that faults do not synchronize with the timers of the
    // cluster.
    const int64_t per_mille = 500 + random.below(1001);
    planned.pause = plan.day.pause / 1000 * per_mille;
  }
  return planned;
}

Duration planned_length(const ChaosPlan& plan) {
  if (plan.day.length) return *plan.day.length;
  const auto steps = listed_steps(plan);
  if (steps.empty()) return {};
  return steps.back().earliest + least_time(*steps.back().step);
}

std::string plan_text(const ChaosPlan& plan) {
  const GameDay& day = plan.day;
  std::string text = fmt::format("Plan of \"{}\" with --seed {}\n", day.name, plan.seed);
  text += fmt::format("After each step, the cluster has {} to recover.\n",
                      duration_text(day.limits.recovery));
  if (day.length)
    text += fmt::format("No step begins after {}, so recoveries leave out the last ones.\n",
                        duration_text(*day.length));

  text += "STEP  EARLIEST  FAULT\n";
  const std::vector<ListedStep> steps = listed_steps(plan);
  for (size_t i = 0; i < steps.size(); ++i)
    text += fmt::format("{:>4}  {:>8}  {}\n", i + 1, tenths_text(steps[i].earliest),
                        describe_step(*steps[i].step));
  if (steps.size() == listed_steps_max) text += "Later steps are not listed.\n";

  for (const auto& probe : day.probes) text += "Probe: " + probe + "\n";
  if (day.database)
    text += fmt::format("Database write: {}\nDatabase read: {}\n", day.database->write,
                        day.database->read);
  for (const auto& line : plan.left_out) text += "Left out: " + line + "\n";
  return text;
}

json::Value plan_json(const ChaosPlan& plan) {
  json::Array steps;
  for (const ListedStep& listed : listed_steps(plan)) {
    json::Array faults;
    for (const auto& fault : listed.step->faults) faults.push_back(fault.written);
    steps.push_back(json::Members{{"earliestMillis", int64_t{listed.earliest / 1ms}},
                                  {"description", describe_step(*listed.step)},
                                  {"faults", std::move(faults)}});
  }

  json::Value document = json::Members{{"name", plan.day.name},
                                       {"seed", static_cast<int64_t>(plan.seed)},
                                       {"lengthMillis", int64_t{planned_length(plan) / 1ms}},
                                       {"recoveryMillis", int64_t{plan.day.limits.recovery / 1ms}},
                                       {"probes", texts_json(plan.day.probes)},
                                       {"leftOut", texts_json(plan.left_out)}};
  if (plan.spares_pods) document.set("sparesPods", true);
  if (plan.explores) document.set("explores", true);
  document.set("steps", std::move(steps));
  return document;
}

}  // namespace shoal::chaos
