#pragma once
// A Finding is a problem that a test has found, with the events that led to it. Plain values.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace shoal::tester {

// docs/reference/controller-test.md says when each mistake is reported.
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
  // The remaining ones are not the program's fault.
  bad_scenario,
  // The remaining ones mean that the test is incomplete.
  nothing_compared,
  out_of_time,
};

struct StoryLine {
  std::string who;   // user, controller, actor, fault or test
  std::string what;  // continues the sentence: "creates ConfigMap a"
};
// The events of a run, in their order.
using Story = std::vector<StoryLine>;

struct Finding {
  Mistake mistake = Mistake::nonsense;
  std::string problem;  // what is wrong, in words for the author of the program
  Story story = {};     // up to the moment of the problem
  size_t step = 0;      // the number of the scenario's step that has failed; 0 if none has
};

struct MistakeText {
  std::string_view id;      // for JSON: "random-name"
  std::string_view title;   // the heading of the report
  std::string_view advice;  // the probable cause, and the remedy
};
MistakeText text_of(Mistake mistake);

inline bool blames_program(Mistake mistake) {
  return mistake < Mistake::bad_scenario;
}

inline bool means_incomplete(Mistake mistake) {
  return mistake > Mistake::bad_scenario;
}

inline bool is_mistake(const std::optional<Finding>& finding, Mistake mistake) {
  return finding && finding->mistake == mistake;
}

// The lengths to which reports shorten a value and an error message.
inline constexpr size_t value_bytes_max = 100;
inline constexpr size_t message_bytes_max = 200;

// Returns one line of valid UTF-8. If the text has more than `bytes_max` bytes, dots replace the
// rest.
std::string shortened(std::string_view text, size_t bytes_max = value_bytes_max);

// Shortens the long runs of characters with which the property `names` pads names.
void abbreviate_names(Finding& finding);

// Appends the output of a process to the message, if there is any.
std::string with_output(std::string message, std::string_view output);

}  // namespace shoal::tester
