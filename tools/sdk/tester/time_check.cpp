#include <algorithm>

#include "tools/chaos/plan/game_day.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

constexpr Duration first_jump = 15s, jump_max = 800 * 24h;
// A program may catch up on each period that it has missed, so its work limits the jumps.
constexpr size_t busy_jumps_max = 3, idle_writes_max = 8, idle_calls_max = 30;
// A program that polls may notice late that something is due.
constexpr Duration lateness_allowed = 1h;

}  // namespace

void TimeCheck::let_months_pass() {
  auto& world = run_.cluster_.world();
  const auto& writes = run_.recorder_.writes();
  const bool was_failing = run_.relay_->report().failing_count > 0;
  world.crash_controllers();  // this drops the timers that only earlier decisions have asked for
  run_.settle();
  size_t busy_jumps = 0;
  for (Duration jump = first_jump; jump < jump_max && busy_jumps < busy_jumps_max && !run_.over();
       jump *= 4) {
    const size_t first = writes.size(), calls = run_.real_actors_.calls();
    Story& story = run_.outcome_.story;
    world.clock().advance(jump);
    if (jump > first_jump && story.back().who == "test") story.pop_back();
    const auto passed = std::chrono::ceil<std::chrono::minutes>(run_.cluster_.now() - began_);
    run_.tell("test",
              "moves the clock to " + chaos::duration_text(passed) + " after the last step");
    run_.recorder_.note_activity();
    run_.settle();
    busy_jumps += changes_more_than_status(first) || writes.size() - first > idle_writes_max ||
                  run_.real_actors_.calls() - calls > idle_calls_max;
    check_timers();
    // An error of the program's own may say that something has expired.
    run_.expectation_met_ = std::ranges::none_of(
        run_.decisions_, [](const auto& one) { return one.second.decision.accidental; });
    if (!was_failing) run_.check_failing(true);
  }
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
  const Duration left = has_timer ? run_.decisions_[id].at + run_.requeues_[id] - now : Duration();
  if (has_timer && left <= std::max<Duration>(lateness_allowed, now - began_)) return;
  const auto& writes = run_.recorder_.writes();
  const size_t first = writes.size(), told = run_.outcome_.story.size();
  run_.tell("test", "causes a reconcile of " + id.title() + "; nothing has changed");
  run_.cluster_.touch(primary.name);
  run_.cluster_.world().run_for(20ms);
  // The reports of a real actor might have caused reconciles that a scripted one does not cause.
  const bool status_counts = !has_timer && !run_.actors_.any_running();
  for (size_t i = first; i < writes.size(); ++i) {
    const Write& write = writes[i];
    if (write.ignored || !(status_counts || changes_more_than_status(i))) continue;
    const auto timer = chaos::duration_text(left - left % 1s);
    return run_.fail(
        Mistake::missing_timer,
        "A write of " + write.object.title() + " is overdue, and the last decision has asked for " +
            (has_timer ? "a reconcile that is still " + timer + " away" : "no further reconcile"));
  }
  if (writes.size() == first) run_.outcome_.story.resize(told);
}

bool TimeCheck::changes_more_than_status(size_t first_write) const {
  for (const Write& write : std::span(run_.recorder_.writes()).subspan(first_write)) {
    if (write.fields.empty() && !write.ignored) return true;
    for (const auto& field : write.fields)
      if (!field.starts_with("status")) return true;
  }
  return false;
}

}  // namespace shoal::tester
