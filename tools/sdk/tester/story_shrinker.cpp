// Each smaller scenario gets a baseline of its own, and all attempts of the property.

#include "tools/sdk/tester/story_shrinker.hpp"

#include "schema/base/shrink.hpp"

namespace shoal::tester {
namespace {

// Whether a search can help with the finding.
bool is_shrinkable(const Property& property, Mistake mistake) {
  // Each repetition of a hang takes the whole time of the search. Without some of the steps
  // before it, any expectation fails.
  if (mistake == Mistake::hang || mistake == Mistake::unmet_expectation) return false;
  const bool generates_steps =
      property.name == "inputs" || property.name == "changes" || property.name == "names";
  return blames_program(mistake) && !generates_steps;
}

class StoryShrinker {
 public:
  StoryShrinker(Harness& harness, const Property& property, Finding finding)
      : harness_(harness),
        property_(property),
        best_(std::move(finding)),
        until_(system_clock().mono() + harness.launch.answer_timeout) {}

  Finding run() && {
    // A step relies on the ones before it, so the search begins with the shortest failing prefix.
    Steps steps;
    for (const auto& step : harness_.scenario.steps) {
      steps.push_back(step);
      const bool is_whole = steps.size() == harness_.scenario.steps.size();
      if (is_whole || still_fails(steps)) break;
    }
    const auto fails = std::bind_front(&StoryShrinker::still_fails, this);
    steps = shrink_list(steps, fails, {.from_end = true});

    for (size_t i = 0; i < steps.size(); ++i) {
      const auto fails_with = [&](const std::vector<scenario::Object>& objects) {
        Steps fewer = steps;
        fewer[i].objects = objects;
        return still_fails(std::move(fewer));
      };
      steps[i].objects = shrink_list(steps[i].objects, fails_with, {.from_end = true});
    }
    return std::move(best_);
  }

 private:
  bool has_time() const { return system_clock().mono() < until_ && !harness_.cut_short; }

  bool is_same_mistake(const std::optional<Finding>& found) const {
    if (harness_.cut_short || !is_mistake(found, best_.mistake)) return false;
    // A reconcile may fail for another reason once a step is missing.
    return found->mistake != Mistake::failing_reconcile || found->problem == best_.problem;
  }

  std::optional<Finding> reproduce(Steps steps) {
    Baseline baseline(harness_, std::move(steps));
    if (const auto& found = baseline.outcome().finding)
      return is_same_mistake(found) ? found : std::nullopt;

    for (const auto& attempt : property_.attempts(baseline)) {
      if (!has_time()) break;
      const auto found = baseline.judge(attempt).finding;
      if (is_same_mistake(found)) return found;
    }
    return std::nullopt;
  }

  bool still_fails(Steps steps) {
    if (!has_time()) return false;
    const auto found = reproduce(std::move(steps));
    if (found && found->story.size() <= best_.story.size()) best_ = *found;
    return found.has_value();
  }

  Harness& harness_;
  const Property& property_;
  Finding best_;          // the one with the shortest story so far
  const MonoTime until_;  // in real time; no attempt begins later
};

}  // namespace

Finding with_shortest_story(Harness& harness, const Property& property, Finding finding) {
  if (!is_shrinkable(property, finding.mistake)) return finding;
  return StoryShrinker(harness, property, std::move(finding)).run();
}

}  // namespace shoal::tester
