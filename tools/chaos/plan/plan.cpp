#include "tools/chaos/plan/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "schema/base/random.hpp"
#include "tools/chaos/plan/describe.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t listed_steps_max = 2000;
constexpr Duration one_time_fault = 100ms;

// Returns independent numbers for each index, so that a step does not depend on earlier ones.
Random random_at(uint64_t seed, uint64_t index) {
  return Random(Random(seed).next() ^ Random(index).next());
}

Duration least_time(const PlannedStep& planned) {
  Duration longest = planned.step->wait;
  for (const auto& fault : planned.step->faults) {
    const Duration lasts(fault.spec.duration.ns());
    longest =
        std::max(longest, fault.after + (happens_once(fault.spec.type) ? one_time_fault : lasts));
  }
  return planned.pause + longest;
}

struct ListedStep {
  Duration earliest;
  PlannedStep planned;
};

std::vector<ListedStep> listed_steps(const ChaosPlan& plan) {
  std::vector<ListedStep> steps;
  for (Duration at{0}; !plan.explores && steps.size() < listed_steps_max;) {
    const auto planned = planned_step(plan, steps.size());
    if (!planned || (plan.day.length && at + planned->pause >= *plan.day.length)) break;
    steps.push_back({at + planned->pause, *planned});
    at += least_time(*planned);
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
  std::vector<size_t> order(steps.size());
  std::iota(order.begin(), order.end(), 0);
  Random of_round = random_at(~plan.seed, index / steps.size());
  for (size_t i = order.size(); plan.day.shuffled && i > 1; --i)
    std::swap(order[i - 1], order[of_round.below(i)]);
  Random random = random_at(plan.seed, index);
  PlannedStep planned{&steps[order[index % steps.size()]], random.next()};
  // The pause varies, so that faults do not synchronize with the timers of the cluster.
  if (index > 0 && !planned.step->faults.empty())
    planned.pause = plan.day.pause / 1000 * static_cast<int64_t>(500 + random.below(1001));
  return planned;
}

Duration planned_length(const ChaosPlan& plan) {
  if (plan.day.length) return *plan.day.length;
  const auto steps = listed_steps(plan);
  if (steps.empty()) return {};
  return steps.back().earliest - steps.back().planned.pause + least_time(steps.back().planned);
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
  size_t number = 0;
  for (const auto& [earliest, planned] : listed_steps(plan))
    text += fmt::format("{:>4}  {:>8}  {}\n", ++number, tenths_text(earliest),
                        describe_step(*planned.step));
  if (number == listed_steps_max) text += "Later steps are not listed.\n";
  for (const auto& probe : day.probes) text += "Probe: " + probe + "\n";
  if (day.database)
    text += fmt::format("Database write: {}\nDatabase read: {}\n", day.database->write,
                        day.database->read);
  for (const auto& line : plan.left_out) text += "Left out: " + line + "\n";
  return text;
}

json::Value plan_json(const ChaosPlan& plan) {
  json::Array steps;
  for (const auto& [earliest, planned] : listed_steps(plan)) {
    json::Array faults;
    for (const auto& fault : planned.step->faults) faults.push_back(fault.written);
    json::Value& step = steps.emplace_back(json::Value::object());
    step.set("earliestMillis", int64_t{earliest / 1ms});
    step.set("description", describe_step(*planned.step));
    step.set("faults", std::move(faults));
  }
  json::Value document = json::Value::object();
  document.set("name", plan.day.name);
  document.set("seed", static_cast<int64_t>(plan.seed));
  document.set("lengthMillis", int64_t{planned_length(plan) / 1ms});
  document.set("recoveryMillis", int64_t{plan.day.limits.recovery / 1ms});
  document.set("probes", texts_json(plan.day.probes));
  document.set("leftOut", texts_json(plan.left_out));
  if (plan.spares_pods) document.set("sparesPods", true);
  if (plan.explores) document.set("explores", true);
  document.set("steps", std::move(steps));
  return document;
}

}  // namespace shoal::chaos
