// Judges an attempt of the property `names`: compares an object that has an unusual name with the
// one of the scenario.

#include <fmt/format.h>

#include <algorithm>

#include "tools/sdk/tester/changes.hpp"

namespace shoal::tester {
namespace {

constexpr size_t noted_name_bytes_max = 40;

// Returns the run that creates the object with its new name, cut to this size.
Attempt with_name_of_size(const Harness& harness, const Attempt& attempt, size_t size) {
  std::string name = attempt.change->to.value.text();
  if (size < name.size()) name = name.substr(0, size - 1) + "z";
  return directed(harness, with_name(attempt, name), Direction::backward);
}

// The definition may limit the length of names. Bisects between the scenario's name, which the API
// accepts, and the new one, which it refuses.
size_t longest_accepted_size(Harness& harness, const Attempt& attempt) {
  size_t accepted = attempt.change->from.value.text().size();
  size_t refused = attempt.change->to.value.text().size();
  while (accepted + 1 < refused) {
    const size_t middle = (accepted + refused) / 2;
    const Outcome run = play(harness, with_name_of_size(harness, attempt, middle));
    if (run.refused)
      refused = middle;
    else
      accepted = middle;
  }
  return accepted;
}

bool works_like(const Snapshot& result, const Snapshot& reference) {
  return !result.failing && health_of(result) == health_of(reference);
}

// `reference` belongs to the object with the scenario's name.
std::optional<Finding> problem_with_name(const Harness& harness, const Outcome& run,
                                         const Snapshot& reference) {
  const Snapshot& result = *run.after_creation;
  if (fails_by_mistake(result, reference))
    return Finding{Mistake::invalid_name, failure_text(*result.failing, harness.primary_kind()),
                   result.story};

  const bool has_all_children = result.created.size() == reference.created.size();
  if (!result.failing && has_all_children && result.pods < reference.pods)
    return Finding{Mistake::invalid_name,
                   "The children exist, but their pods cannot be created. The names and labels of "
                   "pods are longer than the name of their StatefulSet or Job",
                   result.story};

  const bool deletion_fails = run.finding && blames_program(run.finding->mistake);
  if (deletion_fails && works_like(result, reference)) return run.finding;
  return std::nullopt;
}

// Returns a name that becomes equal to `name` if a program replaces dots, or cuts off the end.
std::string similar_name(const std::string& name) {
  std::string similar = name;
  std::ranges::replace(similar, '.', '-');
  if (similar == name) similar.back() = name.back() == 'y' ? 'z' : 'y';
  return similar;
}

}  // namespace

ChangeVerdict judge_name(Harness& harness, const Attempt& attempt) {
  Attempt named = directed(harness, attempt, Direction::backward);
  Outcome run = play(harness, named);
  const bool is_long = attempt.change->to.value.text().size() >= label_size_max;
  if (run.refused && is_long) {
    named = with_name_of_size(harness, attempt, longest_accepted_size(harness, attempt));
    run = play(harness, named);
  }
  if (run.refused) return {};
  if (is_fatal(run.finding)) return {.finding = run.finding};

  const Outcome usual = play(harness, directed(harness, attempt, Direction::forward));
  if (usual.finding || !run.after_creation || harness.cut_short) return {};
  const Snapshot& reference = usual.after_creation.value();

  const std::string name = named.change->from.value.text();
  if (auto finding = problem_with_name(harness, run, reference)) {
    finding->problem =
        fmt::format("With the name {} ({} characters):\n{}", name, name.size(), finding->problem);
    return {.finding = finding, .took_place = true};
  }
  if (!works_like(*run.after_creation, reference)) {
    harness.notes.insert("The object reports a problem if its name is " +
                         shortened(name, noted_name_bytes_max));
    return {.took_place = true};
  }

  if (harness.skips("side-by-side")) return {.took_place = true};
  named.ending = Ending::twin;
  named.twin_name = similar_name(name);
  return {.took_place = true, .twins = std::move(named)};
}

}  // namespace shoal::tester
