// The ending `time`.

#include <algorithm>

#include "tools/chaos/plan/game_day.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

// Each jump of the clock is four times as long as the one before.
constexpr Duration first_jump = 15s;
constexpr Duration jump_max = 800 * 24h;
// A program may catch up on each period that it has missed, so its work limits the jumps. A jump
// has caused no work if only the status has changed, with at most so many writes and outside calls.
constexpr size_t busy_jumps_max = 3;
constexpr size_t idle_writes_max = 8;
constexpr size_t idle_calls_max = 30;
// A program that polls may notice late that something is due.
constexpr Duration lateness_allowed = 1h;

}  // namespace

void TimeCheck::play() {
  const bool was_failing = run_.relay_->report().failing_count > 0;
  // The restart drops the timers that only earlier decisions have asked for.
  run_.cluster_.world().crash_controllers();
  run_.settle();

  size_t busy_jumps = 0;
  for (Duration jump = first_jump; jump < jump_max; jump *= 4) {
    if (run_.over() || busy_jumps == busy_jumps_max) return;
    const bool caused_work = jump_by(jump);
    if (caused_work) ++busy_jumps;
    check_timers();

    // An error that the program raises on purpose may say that something has expired.
    run_.expectation_met_ = true;
    for (const auto& [id, decided] : run_.decisions_)
      if (decided.decision.accidental) run_.expectation_met_ = false;
    if (!was_failing) run_.check_failing(Run::Errors::are_final);
  }
}

bool TimeCheck::jump_by(Duration jump) {
  const size_t writes_before = run_.recorder_.writes().size();
  const size_t calls_before = run_.real_actors_.record().calls;
  run_.cluster_.world().clock().advance(jump);

  // If nothing has happened since the previous jump, one line tells of both.
  Story& story = run_.outcome_.story;
  if (jump > first_jump && story.back().who == "test") story.pop_back();
  const auto passed = std::chrono::ceil<std::chrono::minutes>(run_.cluster_.now() - began_);
  run_.tell("test", "moves the clock to " + chaos::duration_text(passed) + " after the last step");
  run_.await_reaction();

  const size_t writes = run_.recorder_.writes().size() - writes_before;
  const size_t calls = run_.real_actors_.record().calls - calls_before;
  return changes_more_than_status(writes_before) || writes > idle_writes_max ||
         calls > idle_calls_max;
}

void TimeCheck::check_timers() {
  run_.cluster_.world().run_for(137ms);  // away from the round times at which others write
  for (const auto& primary : run_.cluster_.primaries())
    if (!run_.over()) check_timer(primary);
}

void TimeCheck::check_timer(const Stored& primary) {
  const ObjectId id = id_of(primary.tree);
  const MonoTime now = run_.cluster_.now();
  const bool has_timer = run_.requeues_.contains(id);
  std::string asked_for = "no further reconcile";
  if (has_timer) {
    const Duration left = run_.decisions_[id].at + run_.requeues_[id] - now;
    const bool fires_soon = left <= std::max<Duration>(lateness_allowed, now - began_);
    if (fires_soon) return;
    asked_for = "a reconcile that is still " + chaos::duration_text(left - left % 1s) + " away";
  }

  const auto& writes = run_.recorder_.writes();
  const size_t first_write = writes.size();
  const size_t story_length = run_.outcome_.story.size();
  run_.tell("test", "causes a reconcile of " + id.title() + "; nothing has changed");
  run_.cluster_.touch(primary.name);
  run_.cluster_.world().run_for(20ms);
  if (writes.size() == first_write) return run_.outcome_.story.resize(story_length);

  // The reports of a real actor might have caused reconciles that a scripted one does not cause.
  const bool status_counts = !has_timer && !run_.actors_.any_running();
  for (size_t i = first_write; i < writes.size(); ++i) {
    const bool counts = status_counts || changes_more_than_status(i);
    if (!counts || writes[i].ignored) continue;
    return run_.fail(Mistake::missing_timer,
                     "A write of " + writes[i].object.title() +
                         " is overdue, and the last decision has asked for " + asked_for);
  }
}

bool TimeCheck::changes_more_than_status(size_t first_write) const {
  for (const Write& write : run_.recorder_.writes_from(first_write)) {
    const bool creates_or_deletes = write.fields.empty() && !write.ignored;
    if (creates_or_deletes) return true;
    for (const auto& field : write.fields)
      if (!field.starts_with("status")) return true;
  }
  return false;
}

}  // namespace shoal::tester
