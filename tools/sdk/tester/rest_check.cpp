// The endings of a run, other than a deletion.

#include <fmt/format.h>

#include <algorithm>

#include "actors/controllers/testing/properties.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/core/core.hpp"
#include "tools/chaos/plan/game_day.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

// A change is a pattern if this many reconciles in a row make it.
constexpr size_t reconciles_at_rest = 3;
// A status does not settle if timers change it this often in an hour, and change nothing else.
constexpr size_t timer_changes_max = 10;
constexpr int timer_periods_max = 40, workflow_steps_max = 256;
constexpr size_t explored_fields_max = 40;  // of one object
constexpr size_t explored_objects_max = 6;
// A program may take this long for a change, as in a rollout or with a weekly maintenance window.
constexpr Duration change_time_max = 8 * 24h;

}  // namespace

json::Value as_written(json::Value tree) {
  tree.erase("status");
  json::Value metadata;
  for (const char* key : {"name", "namespace", "labels", "annotations"})
    if (const auto* value = json::at(tree, "metadata").find(key)) metadata.set(key, *value);
  tree.set("metadata", std::move(metadata));
  return tree;
}

void RestCheck::play() {
  Duration period = Duration::max();
  for (const auto& primary : run_.cluster_.primaries())
    if (const auto requeue = run_.requeues_.find(id_of(primary.tree));
        requeue != run_.requeues_.end())
      period = std::min(period, requeue->second);
  // Each is a little longer than a unit in which programs write times.
  for (const Duration gap : {Duration(1370ms), Duration(61370ms), Duration(1h + 1370ms)})
    if (!run_.over() && gap < std::max<Duration>(period, 2s)) check_reconciles(gap);
  // Actors may have a schedule that the status shows.
  if (!run_.over() && period < 1h && !run_.actors_.any_running() &&
      !run_.real_actors_.any_running())
    check_timers(period);
}

void RestCheck::check_reconciles(Duration gap) {
  const auto& writes = run_.recorder_.writes();
  const size_t told = run_.outcome_.story.size();
  std::map<std::string, size_t> counts;
  for (size_t round = 1; round <= reconciles_at_rest && !run_.over(); ++round) {
    run_.wait(gap);
    run_.tell("test", "causes a reconcile " + chaos::duration_text(gap - gap % 1s) +
                          " later; nothing has changed");
    const size_t first = writes.size();
    for (const auto& primary : run_.cluster_.primaries()) run_.cluster_.touch(primary.name);
    run_.cluster_.world().run_for(100ms);
    std::set<std::string> changes;
    for (size_t i = first; i < writes.size(); ++i) {
      if (writes[i].creates) changes.insert("creates another " + writes[i].object.kind);
      for (const auto& field : writes[i].fields)
        changes.insert("changes " + field + " of " + writes[i].object.title());
    }
    // Reconciles in quick succession have not written, so this is a renewal.
    const bool renews =
        gap > 1min && std::ranges::any_of(changes, [](const std::string& change) {
          return change.starts_with("changes data.") && change.find(" of Secret ") != change.npos;
        });
    for (const auto& change : changes)
      if (++counts[change] == reconciles_at_rest && !renews)
        return run_.fail(
            change.starts_with("creates") ? Mistake::random_name : Mistake::never_settles,
            "Each reconcile " + change + ", although only time has passed");
  }
  if (counts.empty() && !run_.over()) run_.outcome_.story.resize(told);
}

void RestCheck::check_timers(Duration period) {
  const auto& writes = run_.recorder_.writes();
  const size_t first = writes.size();
  const uint64_t foreign = run_.recorder_.foreign_commits();
  const Duration time = std::min<Duration>(timer_periods_max * std::max<Duration>(period, 1s), 1h);
  run_.tell("test", "waits for " + chaos::duration_text(time) + "; nothing changes");
  const MonoTime began = run_.cluster_.now();
  run_.wait(time);
  if (foreign != run_.recorder_.foreign_commits() || run_.recorder_.wrote_at() < began + time / 2)
    return;
  std::map<std::string, size_t> counts;
  for (size_t i = first; i < writes.size(); ++i) {
    if (writes[i].creates) return;
    for (const auto& field : writes[i].fields) {
      if (!field.starts_with("status.")) return;
      ++counts[field + " of " + writes[i].object.title()];
    }
  }
  for (const auto& [field, count] : counts) {
    if (count < timer_changes_max) continue;
    // A workflow with timed steps looks the same, but it ends.
    const size_t told = run_.outcome_.story.size();
    run_.wait(workflow_steps_max * std::max<Duration>(period, 1s));
    if (run_.over() || run_.recorder_.wrote_at() < run_.cluster_.now() - time) return;
    run_.outcome_.story.resize(told);
    return run_.fail(
        Mistake::never_settles,
        fmt::format("{} has changed {} times, and nothing else has happened", field, count));
  }
}

void Run::replace_primaries(bool rest_between) {
  for (const auto& primary : cluster_.primaries()) {
    if (over() || !applied_.contains(key_of(primary.name))) continue;
    const std::string title = id_of(primary.tree).title();
    tell("user", "delete " + title);
    controllers::testing::make_room_for_namesake(cluster_.world(), primary.name, rest_between);
    tell("user", "create " + title + " again as soon as it is gone");
    // The API may refuse to create what it has accepted as an update.
    if (!apply({as_written(primary.tree)}, last_state).ok()) return;
  }
  recorder_.note_activity();
  settle();
  keep_state(last_state);
}

void ChangeCheck::play() {
  const Change& change = *run_.attempt_.change;
  take_snapshot();
  if (run_.over()) return;
  if (change.updates) {
    run_.outcome_.refused = !run_.apply({change.to.object}, last_state).ok();
    if (run_.outcome_.refused) return;
    run_.tell("user", "change " + change_text(change));
    if (change.restarts) run_.cluster_.world().crash_controllers();
    run_.recorder_.note_activity();
    run_.settle();
    take_snapshot();
  }
  if (!run_.over()) run_.check_deletion();
}

// Moves the clock to distant timers, and in growing jumps past those that poll.
void ChangeCheck::await_timers() {
  const MonoTime end = run_.cluster_.now() + change_time_max;
  for (Duration step = 1min; !run_.over(); step *= 2) {
    MonoTime due = run_.real_actors_.next_timer();
    for (const auto& [id, delay] : run_.requeues_)
      due = std::min(due, run_.decisions_[id].at + delay);
    if (due > end || run_.cluster_.now() + step > end) return;
    run_.cluster_.world().clock().advance(due > run_.cluster_.now() + 1h ? due - run_.cluster_.now()
                                                                         : step);
    run_.recorder_.note_activity();
    run_.settle();
  }
}

void ChangeCheck::take_snapshot() {
  if (run_.attempt_.variation > 0) await_timers();
  if (run_.over()) return;
  Snapshot& now = run_.outcome_.snapshots.emplace_back();
  now.objects = run_.recorder_.state(run_.applied_);
  now.resources = run_.real_actors_.resources();
  now.pods = run_.cluster_.view().list<core::Pod>("").size();
  now.story = run_.outcome_.story;
  now.idle = now.resources == run_.first_resources_ && !run_.actors_.any_running();
  for (const Write& write : run_.recorder_.writes()) {
    if (!stored_at(run_.cluster_.view(), write.key)) continue;
    if (write.creates) now.created.insert(write.object);
    now.idle &= write.object.kind == run_.harness_.description.primary.kind;
  }
  for (const auto& [id, decided] : run_.decisions_) {
    const external::Decision& decision = decided.decision;
    now.accidental |= decision.accidental;
    for (const auto& event : decision.events) now.warns |= event.warning;
    // The fake shows the work of real actors.
    for (const auto& actor : decision.actors)
      if (!scenario::runs_actors(run_.harness_.scenario, actor.type))
        now.objects[{"actor", id.name + "/" + actor.name}] =
            fields_of(json::Members{{"config", json::parse_or_null(actor.config)}});
    if (const auto* desired = std::get_if<external::Desired>(&decision.outcome))
      for (const auto& text : desired->children)
        now.desired.insert(id_of(json::parse_or_null(text)));
  }
  for (const auto& failing : run_.relay_->report().failing)
    if (failing.reason != "ActorFailed" || run_.real_actors_.any_failing()) now.failing = failing;
  // The report shortens its messages, and long names may leave no room for the cause.
  for (const auto& primary : run_.cluster_.primaries())
    for (const auto& condition : json::list_at(primary.tree, {"status", "conditions"}))
      if (now.failing && now.failing->name == primary.name.name &&
          json::text_at(condition, "type") == run_.harness_.description.name + ".shoal.dev/Applied")
        now.failing->message = json::text_at(condition, "message");
}

// The changes add up, so that the last call differs from the first one in every field.
void Run::explore() {
  size_t explored = 0;
  std::optional<Stored> primary;
  for (const bool primaries : {true, false})
    for (const auto& key : applied_) {
      const Stored object = stored_at(cluster_.view(), key);
      if (!object || cluster_.is_primary({object.tree}) != primaries) continue;
      if (object.name.kind->kind == "CustomResourceDefinition") continue;
      if (explored++ < explored_objects_max) change_each_field(object);
      if (primaries && !primary) primary = stored_at(cluster_.view(), key);
    }
  if (over() || !primary || !*primary) return;
  scenario::Object twin{as_written(primary->tree)};
  twin.tree.find("metadata")->set("name", twin.name() + "-2");
  if (!apply(twin, last_state).ok()) return;
  tell("user", "apply " + twin.title() + ", a copy");
  recorder_.note_activity();
  settle();
}

void Run::change_each_field(const Stored& object) {
  json::Value tree = as_written(object.tree);
  controllers::testing::Scalars scalars;
  controllers::testing::find_scalars(tree, "", scalars);
  std::erase_if(scalars,
                [](auto& one) { return one.first == ".kind" || one.first == ".apiVersion"; });
  if (scalars.size() > explored_fields_max) scalars.resize(explored_fields_max);
  for (const auto& [path, value] : scalars) {
    if (over()) return;
    const size_t failing = relay_->report().failing_count;
    const json::Value old = std::exchange(*value, controllers::testing::other_than(*value));
    if (cluster_.patch(object.name, tree).ok()) {
      tell("user", fmt::format("set {} of {} to {}", path.substr(1), id_of(tree).title(),
                               shortened(fields_of(*value).begin()->second)));
      cluster_.world().run_for(quiet);
      if (relay_->report().failing_count <= failing) continue;
    }
    *value = old;
    (void)cluster_.patch(object.name, tree);
    cluster_.world().run_for(quiet);
  }
}

}  // namespace shoal::tester
