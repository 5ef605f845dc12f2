// The steps `expect` and `absent`.

#include <fmt/format.h>

#include <algorithm>

#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr Duration within_default = 10s;
// An expectation is checked this often in its time, but at most once a second.
constexpr int expectation_polls = 100;

}  // namespace

void ExpectationCheck::play() {
  const Duration within = step_.duration > 0s ? step_.duration : within_default;
  const Duration poll_period = std::max<Duration>(within / expectation_polls, 1s);
  const MonoTime began = run_.cluster_.now();

  while (!run_.steps_ended()) {
    const auto why = why_unmet();
    if (!why.ok())
      return run_.fail(Mistake::bad_scenario,
                       fmt::format("Step {}: {}", step_.number, why.status().message()));
    run_.expectation_met_ = why->empty();
    if (run_.expectation_met_ || run_.steps_ended()) return;

    // Each further fault extends the time.
    const Duration left = began + within + run_.fault_delay() - run_.cluster_.now();
    if (left <= 0s) return report(*why);
    run_.wait(std::min(poll_period, left));
  }
}

Result<std::string> ExpectationCheck::why_unmet() {
  std::string why;
  for (const auto& pattern : step_.objects) {
    SHOAL_ASSIGN(const json::Array found, objects_of_kind(pattern));
    if (why.empty()) why = scenario::unmet(step_, pattern, found);
  }
  return why;
}

Result<json::Array> ExpectationCheck::objects_of_kind(const scenario::Object& pattern) {
  const bool is_outside = run_.first_resources_.contains(pattern.kind());
  if (!is_outside) return run_.cluster_.list(pattern);

  json::Array resources = run_.real_actors_.resources()[pattern.kind()];
  for (json::Value& resource : resources) resource.set("kind", pattern.kind());
  return resources;
}

void ExpectationCheck::report(std::string why) {
  run_.outcome_.unmet.insert(step_.number);
  if (run_.attempt_.variation > 0) return;

  // These checks name the likely causes.
  run_.check_failing(Run::Errors::are_final);
  TimeCheck(run_).check_timers();
  const bool expects_absence = step_.count == 0u;
  if (expects_absence) {
    DeletionCheck deletion(run_);
    deletion.wait_for_finalizers();
    deletion.check_finalizers();
    if (run_.cluster_.primaries().empty()) deletion.check_leftovers();
  }
  if (run_.over()) return;

  run_.tell_step(step_);
  if (const auto actor = run_.actors_.without_rule(); !actor.empty())
    why += ".\nNo rule under `actors` applies to " + actor + ", so it never reports";
  run_.fail(Mistake::unmet_expectation, fmt::format("Step {}: {}", step_.number, why));
  run_.outcome_.finding->step = step_.number;
}

}  // namespace shoal::tester
