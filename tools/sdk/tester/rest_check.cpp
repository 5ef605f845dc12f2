// The ending `rest`.

#include <fmt/format.h>

#include <algorithm>

#include "tools/chaos/plan/game_day.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

// The times between reconciles. Each is a little longer than a unit in which programs write times.
constexpr Duration reconcile_gaps[] = {1s + 370ms, 1min + 1370ms, 1h + 1370ms};
// A change is a pattern if this many reconciles in a row make it.
constexpr size_t reconciles_at_rest = 3;
// The test watches the program's timer for so many periods, but at most for an hour.
constexpr int timer_periods_max = 40;
// A status does not settle if timers change it this often in that time, and change nothing else.
constexpr size_t timer_changes_max = 10;
// A workflow with timed steps must end after so many periods.
constexpr int workflow_steps_max = 256;

bool changes_secret(const std::string& change) {
  return change.starts_with("changes data.") && change.find(" of Secret ") != change.npos;
}

}  // namespace

void RestCheck::play() {
  Duration period = Duration::max();  // of the program's shortest timer
  for (const auto& primary : run_.cluster_.primaries()) {
    const auto requeue = run_.requeues_.find(id_of(primary.tree));
    if (requeue != run_.requeues_.end()) period = std::min(period, requeue->second);
  }

  // After a whole period, the program may have work to do. The shortest gap is always tried.
  for (const Duration gap : reconcile_gaps)
    if (!run_.over() && gap < std::max<Duration>(period, 2s)) check_reconciles(gap);

  // Actors may have a schedule that the status shows.
  const bool has_actors = run_.actors_.any_running() || run_.real_actors_.any_running();
  if (!run_.over() && period < 1h && !has_actors) check_timers(period);
}

// Causes a few reconciles, and fails if all of them make the same change.
void RestCheck::check_reconciles(Duration gap) {
  const size_t story_length = run_.outcome_.story.size();
  std::map<std::string, size_t> counts;
  for (size_t round = 0; round < reconciles_at_rest && !run_.over(); ++round) {
    run_.wait(gap);
    run_.tell("test", "causes a reconcile " + chaos::duration_text(gap - gap % 1s) +
                          " later; nothing has changed");
    const std::set<std::string> changes = changes_after_touch();

    // Reconciles in quick succession have not written, so a new Secret is a renewal.
    const bool renews = gap > 1min && std::ranges::any_of(changes, changes_secret);
    for (const auto& change : changes) {
      ++counts[change];
      if (renews || counts[change] < reconciles_at_rest) continue;
      const bool creates = change.starts_with("creates");
      return run_.fail(creates ? Mistake::random_name : Mistake::never_settles,
                       "Each reconcile " + change + ", although only time has passed");
    }
  }

  // Reconciles without an effect would only lengthen the story of a later finding.
  if (counts.empty() && !run_.over()) run_.outcome_.story.resize(story_length);
}

// Reconciles all primary objects. Returns texts such as "changes status.time of Widget a".
std::set<std::string> RestCheck::changes_after_touch() {
  const size_t first_write = run_.recorder_.writes().size();
  for (const auto& primary : run_.cluster_.primaries()) run_.cluster_.touch(primary.name);
  run_.cluster_.world().run_for(100ms);

  std::set<std::string> changes;
  for (const Write& write : run_.recorder_.writes_from(first_write)) {
    if (write.creates) changes.insert("creates another " + write.object.kind);
    for (const auto& field : write.fields)
      changes.insert("changes " + field + " of " + write.object.title());
  }
  return changes;
}

// Lets the program's timers fire, and fails if they do nothing but change the status without end.
void RestCheck::check_timers(Duration period) {
  const WriteRecorder& recorder = run_.recorder_;
  period = std::max<Duration>(period, 1s);
  const Duration watched = std::min<Duration>(timer_periods_max * period, 1h);
  const size_t first_write = recorder.writes().size();
  const uint64_t foreign_commits = recorder.foreign_commits();
  const MonoTime began = run_.cluster_.now();
  run_.tell("test", "waits for " + chaos::duration_text(watched) + "; nothing changes");
  run_.wait(watched);

  const bool others_wrote = recorder.foreign_commits() != foreign_commits;
  const bool has_settled = recorder.wrote_at() < began + watched / 2;
  if (others_wrote || has_settled) return;

  std::map<std::string, size_t> counts;
  for (const Write& write : recorder.writes_from(first_write)) {
    if (write.creates) return;
    for (const auto& field : write.fields) {
      if (!field.starts_with("status.")) return;
      ++counts[field + " of " + write.object.title()];
    }
  }

  for (const auto& [field, count] : counts) {
    if (count < timer_changes_max) continue;
    // A workflow with timed steps looks the same, but it ends.
    const size_t story_length = run_.outcome_.story.size();
    run_.wait(workflow_steps_max * period);
    const bool has_ended = recorder.wrote_at() < run_.cluster_.now() - watched;
    if (run_.over() || has_ended) return;

    run_.outcome_.story.resize(story_length);
    return run_.fail(
        Mistake::never_settles,
        fmt::format("{} has changed {} times, and nothing else has happened", field, count));
  }
}

}  // namespace shoal::tester
