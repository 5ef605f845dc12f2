// The ending `change`. It only takes snapshots; the functions in changes.hpp compare them.

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/kinds/core/core.hpp"
#include "tools/sdk/tester/checks.hpp"

namespace shoal::tester {
namespace {

// A program may take this long for a change, as in a rollout or with a weekly maintenance window.
constexpr Duration change_time_max = 8 * 24h;

}  // namespace

void ChangeCheck::play() {
  const Change& change = *run_.attempt_.change;
  Outcome& outcome = run_.outcome_;
  outcome.after_creation = take_snapshot();
  if (run_.over()) return;

  if (change.updates) {
    const Status updated = run_.apply({change.to.object}, ending_step);
    outcome.refused = !updated.ok();
    if (outcome.refused) return;
    run_.tell("user", "change " + change.text());
    if (change.restarts) run_.cluster_.world().crash_controllers();
    run_.await_reaction();
    outcome.after_update = take_snapshot();
  }
  if (!run_.over()) DeletionCheck(run_).play();
}

// Moves the clock to distant timers, and in growing jumps past those that poll.
void ChangeCheck::await_timers() {
  const MonoTime end = run_.cluster_.now() + change_time_max;
  for (Duration jump = 1min; !run_.over(); jump *= 2) {
    MonoTime due = run_.real_actors_.next_timer();
    for (const auto& [id, delay] : run_.requeues_)
      due = std::min(due, run_.decisions_[id].at + delay);

    const MonoTime now = run_.cluster_.now();
    if (due > end || now + jump > end) return;
    const bool is_distant = due > now + 1h;
    run_.cluster_.world().clock().advance(is_distant ? due - now : jump);
    run_.await_reaction();
  }
}

std::optional<Snapshot> ChangeCheck::take_snapshot() {
  // Waiting for timers is slow, so only the runs that confirm a finding do it.
  if (run_.attempt_.variation > 0) await_timers();
  if (run_.over()) return std::nullopt;

  Snapshot snapshot;
  snapshot.objects = run_.recorder_.state(run_.applied_);
  snapshot.resources = run_.real_actors_.resources();
  snapshot.pods = run_.cluster_.view().list<core::Pod>("").size();
  snapshot.failing = failing_object();
  snapshot.story = run_.outcome_.story;
  add_decisions(snapshot);

  snapshot.idle = snapshot.resources == run_.first_resources_ && !run_.actors_.any_running();
  for (const Write& write : run_.recorder_.writes()) {
    if (!run_.cluster_.at(write.key)) continue;
    if (write.creates) snapshot.created.insert(write.object);
    if (write.object.kind != run_.harness_.primary_kind()) snapshot.idle = false;
  }
  return snapshot;
}

void ChangeCheck::add_decisions(Snapshot& snapshot) const {
  for (const auto& [id, decided] : run_.decisions_) {
    const external::Decision& decision = decided.decision;
    snapshot.desired.merge(desired_children(decision));
    if (decision.accidental) snapshot.accidental = true;
    for (const auto& event : decision.events)
      if (event.warning) snapshot.warns = true;

    // The fake shows the work of real actors. Only the config shows that of scripted ones.
    for (const auto& actor : decision.actors)
      if (!scenario::runs_actors(run_.harness_.scenario, actor.type))
        snapshot.objects[id_of_actor(id, actor)] = fields_of_actor(actor);
  }
}

std::optional<controllers::FailingObject> ChangeCheck::failing_object() const {
  const auto all = run_.failing_objects();
  if (all.empty()) return std::nullopt;
  controllers::FailingObject failing = all.back();

  // The report shortens its messages, and long names may leave no room for the cause. The condition
  // of the object has the whole message.
  const std::string type = run_.harness_.description.name + ".shoal.dev/Applied";
  for (const auto& primary : run_.cluster_.primaries()) {
    if (primary.name.name != failing.name) continue;
    for (const auto& condition : json::list_at(primary.tree, {"status", "conditions"}))
      if (json::text_at(condition, "type") == type)
        failing.message = json::text_at(condition, "message");
  }
  return failing;
}

}  // namespace shoal::tester
