#pragma once
// A Finding is a problem that a test has found, with the events that led to it. Plain values.

#include <string>
#include <string_view>
#include <vector>

namespace shoal::tester {

enum class Mistake : uint8_t {
  random_name,
  random_value,
  state_between_calls,
  never_settles,
  finalizer_not_removed,
  finalizer_missing,
  created_twice,
  outside_leak,
  removed_at_stop,
  unhandled_input,
  ignored_change,
  failing_change,
  invalid_name,
  interference,
  missing_timer,
  predictable_secret,
  lossy_conversion,
  failing_review,
  unmet_expectation,
  other_result,
  failing_reconcile,
  crash,
  hang,
  nonsense,
  // These are not the program's fault.
  bad_scenario,
  nothing_compared,
  out_of_time,
};

struct StoryLine {
  std::string who;  // user, controller, actor, fault or test
  std::string what;
};
using Story = std::vector<StoryLine>;

struct Finding {
  Mistake mistake = Mistake::nonsense;
  std::string problem;
  Story story = {};
  size_t step = 0;  // the number of the step whose expectation is not met
};

struct MistakeText {
  std::string_view id;  // for JSON
  std::string_view title;
  std::string_view advice;
};
MistakeText text_of(Mistake mistake);

inline bool blames_program(Mistake mistake) {
  return mistake < Mistake::bad_scenario;
}

inline bool means_incomplete(Mistake mistake) {
  return mistake > Mistake::bad_scenario;
}

// Returns one line of at most about `bytes_max` bytes.
std::string shortened(std::string_view text, size_t bytes_max = 100);
// Shortens the long runs of characters with which the test pads names.
void abbreviate_names(Finding& finding);
// Appends the output of a process, if there is any.
std::string with_output(std::string message, std::string_view output);

}  // namespace shoal::tester
