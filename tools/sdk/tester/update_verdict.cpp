// Judges an attempt of the property `changes`. The change is played in both directions. Each run
// begins with the value that the other one ends with, so it shows what that update should achieve.

#include <fmt/format.h>

#include <algorithm>

#include "tools/sdk/tester/changes.hpp"

namespace shoal::tester {
namespace {

// The variation that confirms a finding. It has another date and seed, and the program also gets
// time for its timers.
constexpr unsigned second_opinion = 2;

Direction opposite(Direction direction) {
  return direction == Direction::forward ? Direction::backward : Direction::forward;
}

struct BothRuns {
  Outcome forward;
  Outcome backward;
  const Outcome& in(Direction direction) const {
    return direction == Direction::forward ? forward : backward;
  }
};

// Messages often include a generation, a count or a time, which differ between any two runs.
std::string words_of(std::string message) {
  std::erase_if(message, [](unsigned char c) { return std::isdigit(c) || std::ispunct(c); });
  return message;
}

bool has_message(const Snapshot& snapshot, const ObjectId& id, const std::string& path,
                 const std::string& message) {
  if (!snapshot.objects.contains(id)) return false;
  const Fields& fields = snapshot.objects.at(id);
  return fields.contains(path) && words_of(fields.at(path)) == words_of(message);
}

// Whether the status has words that neither spec gives, as when the program declines an update.
bool has_new_message(const UpdateSnapshots& snapshots) {
  for (const auto& [id, fields] : snapshots.updated.objects)
    for (const auto& [path, value] : fields) {
      const bool is_message = path.starts_with("status.") && value.find(' ') != value.npos;
      if (is_message && !has_message(snapshots.old, id, path, value) &&
          !has_message(snapshots.fresh, id, path, value))
        return true;
    }
  return false;
}

// Whether the program works with the new value as it does with the old one. It may find the value
// invalid, or the value may pause it; then it rightly leaves the old state alone.
bool works_with_both(const Change& change, const Snapshot& old, const Snapshot& fresh) {
  if (old.failing || fresh.failing || health_of(old) != health_of(fresh)) return false;
  // An empty list or map leaves nothing to do, but it does not pause the program.
  const bool removes_entries = change.from.value.is_array() || change.from.value.is_object();
  const bool pauses = fresh.idle && !old.idle && !removes_entries;
  return !pauses;
}

bool is_suspended(const json::Value& object) {
  for (const auto& [path, value] : fields_of(object)) {
    const bool suspends =
        path.ends_with(".suspend") || path.ends_with(".suspended") || path.ends_with(".paused");
    if (suspends && path.starts_with("spec.") && value == "true") return true;
  }
  return false;
}

bool changes_spec(const Change& change) {
  return !change.to.path.starts_with("metadata.");
}

// The text of an error may contain random values, so failing changes need not have the same one.
bool is_same_problem(const Finding& one, const Finding& other) {
  if (one.mistake != other.mistake) return false;
  return one.mistake == Mistake::failing_change || one.problem == other.problem;
}

// Judges the update in one direction.
class UpdateJudge {
 public:
  UpdateJudge(Harness& harness, const Attempt& attempt, Direction direction)
      : harness_(harness),
        attempt_(attempt),
        direction_(direction),
        change_(*directed(harness, attempt, direction).change) {}

  const Change& change() const { return change_; }

  std::optional<Finding> judge(const BothRuns& runs) {
    const Outcome& run = runs.in(direction_);
    if (is_fatal(run.finding)) return run.finding;
    if (!runs.forward.after_creation || !runs.backward.after_creation) return std::nullopt;
    if (is_caused_by_update(runs)) return run.finding;

    const std::vector<Finding> problems = problems_in(runs);
    if (problems.empty()) return std::nullopt;

    // Random values and times differ in a second pair of runs, and slow work is done there. The
    // pair has the order of the first one, so a real clock cannot show the same two times again.
    const BothRuns again{.forward = play_again(Direction::forward),
                         .backward = play_again(Direction::backward)};
    const std::vector<Finding> repeated = problems_in(again);
    const auto confirmed = std::ranges::find_first_of(problems, repeated, is_same_problem);
    if (confirmed == problems.end()) return std::nullopt;
    return *confirmed;
  }

 private:
  // Whether the run itself has found a mistake that neither value causes without an update.
  bool is_caused_by_update(const BothRuns& runs) {
    const Outcome& run = runs.in(direction_);
    if (!run.finding || !blames_program(run.finding->mistake)) return false;

    const Snapshot& fresh = *runs.in(opposite(direction_)).after_creation;
    const bool deletion_hangs = run.finding->mistake == Mistake::finalizer_not_removed;
    if (deletion_hangs && !works_with_both(change_, *run.after_creation, fresh)) return false;

    // A value may itself prevent the cleanup, as `deletionPolicy: Retain` does.
    for (const Direction direction : {opposite(direction_), direction_}) {
      const Outcome without_update = play(harness_, directed(harness_, attempt_, direction));
      if (without_update.finding) return false;
    }
    return true;
  }

  Outcome play_again(Direction direction) {
    Attempt again = directed(harness_, attempt_, direction);
    again.change->updates = direction == direction_;
    again.variation = second_opinion;
    again.trial.seed += second_opinion;
    return play(harness_, again);
  }

  std::vector<Finding> problems_in(const BothRuns& runs) {
    const Outcome& run = runs.in(direction_);
    const Outcome& other = runs.in(opposite(direction_));
    if (!run.after_update || !other.after_creation || run.unmet != other.unmet) return {};
    const UpdateSnapshots snapshots{
        .old = *run.after_creation, .updated = *run.after_update, .fresh = *other.after_creation};
    const Story& story = snapshots.updated.story;

    if (update_causes_failure(snapshots)) {
      const auto problem = failure_text(*snapshots.updated.failing, harness_.primary_kind());
      return {{Mistake::failing_change, problem, story}};
    }

    if (!is_comparable(snapshots)) {
      if (!change_.to.path.empty())
        harness_.notes.insert(
            "The result of a change of " + change_.to.path +
            " was not compared, because the status or the stored spec differs, too");
      return {};
    }

    if (changes_spec(change_) && !is_suspended(change_.to.object)) harness_.compared_change = true;
    std::vector<Finding> problems;
    for (const auto& effect : missed_effects(harness_.scenario, change_, snapshots))
      problems.push_back({Mistake::ignored_change, effect, story});
    return problems;
  }

  bool update_causes_failure(const UpdateSnapshots& snapshots) const {
    const auto& [old, updated, fresh] = snapshots;
    if (old.failing || !fails_by_mistake(updated, fresh)) return false;
    // The simulated cluster binds no claims, so it refuses to resize them.
    return !differ_in(old, fresh, "PersistentVolumeClaim", "spec.resources");
  }

  // Whether the updated object should have the same effects as the fresh one.
  bool is_comparable(const UpdateSnapshots& snapshots) const {
    const auto& [old, updated, fresh] = snapshots;
    const bool declines_update =
        updated.failing || health_of(updated) != health_of(fresh) || has_new_message(snapshots);
    // A default that was derived from the old value stays in the spec.
    const bool specs_differ = differ_in(updated, fresh, harness_.primary_kind(), "spec.");
    return works_with_both(change_, old, fresh) && !declines_update && !specs_differ;
  }

  bool differ_in(const Snapshot& one, const Snapshot& other, std::string_view kind,
                 std::string_view path_prefix) const {
    for (const Difference& difference : differences(one.objects, other.objects, harness_.scenario))
      if (difference.object.kind == kind && difference.field.starts_with(path_prefix)) return true;
    return false;
  }

  Harness& harness_;
  const Attempt& attempt_;  // not directed
  const Direction direction_;
  const Change change_;  // in this direction
};

}  // namespace

ChangeVerdict judge_update(Harness& harness, const Attempt& attempt) {
  const auto play_update = [&](Direction direction) {
    Attempt update = directed(harness, attempt, direction);
    update.change->updates = true;
    return play(harness, update);
  };
  const BothRuns runs{.forward = play_update(Direction::forward),
                      .backward = play_update(Direction::backward)};

  for (const Direction direction : {Direction::forward, Direction::backward}) {
    UpdateJudge judge(harness, attempt, direction);
    auto finding = judge.judge(runs);
    if (!finding || harness.cut_short) continue;

    const Change& change = judge.change();
    if (finding->mistake == Mistake::ignored_change && is_suspended(change.to.object)) {
      harness.notes.insert("A change of " + change.text() +
                           " leaves old state behind while the object is suspended");
      continue;
    }
    finding->problem = fmt::format("After a change of {}:\n{}", change.text(), finding->problem);
    return {.finding = finding, .took_place = true};
  }

  const bool took_place = !runs.forward.refused || !runs.backward.refused;
  if (took_place && changes_spec(*attempt.change)) harness.changed_spec = true;
  return {.took_place = took_place};
}

}  // namespace shoal::tester
