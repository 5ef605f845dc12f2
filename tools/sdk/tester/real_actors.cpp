// The actors run in stepped mode: each works only when the test tells it to, and then says when
// its next timer is due.

#include "tools/sdk/tester/real_actors.hpp"

#include <algorithm>

#include "tools/sdk/tester/scripted_actors.hpp"

namespace shoal::tester {
namespace {

// After a config, the cluster is not at rest until an actor has had this many timers or failures.
constexpr size_t awaited_attempts = 6;
constexpr Duration awaited_timer_max = 1min;
// The time for the restart of an actor that has failed.
constexpr Duration awaited_restart = 35s;
// The time for an actor or its controller to recover from a broken connection.
constexpr Duration recovery_time = 5min + 10s;
// After so many steps with the same report, timers fire later and later, or days would take long.
constexpr size_t punctual_steps = 100;
constexpr size_t late_steps_max = 1000;  // the delay of a timer grows no further

}  // namespace

RealActors::RealActors(Harness& harness, controllers::testing::World& world, Story& story,
                       CallFault fault, uint64_t epoch_offset, Fail fail)
    : harness_(harness),
      world_(world),
      story_(story),
      fault_(fault),
      epoch_offset_(epoch_offset),
      fail_(std::move(fail)) {}

void RealActors::stop_all() {
  while (any_running()) {
    const uint64_t id = running_.begin()->first;
    run(id, external::StopActor{id});
  }
}

void RealActors::handle(const external::ToProgram& message) {
  if (const auto* first = std::get_if<external::StartActor>(&message)) {
    if (!awaits_lead_ && scenario::runs_actors(harness_.scenario, first->type)) start(*first);
  } else if (const auto* change = std::get_if<external::ConfigureActor>(&message)) {
    if (!running_.contains(change->id)) return;
    Running& actor = running_[change->id];
    actor = {.path = actor.path};
    story_.push_back({"actor", actor.path + " gets the config " + shortened(change->config)});
    pass_on(change->id, message);
  } else if (const auto* letter = std::get_if<external::ActorMessage>(&message)) {
    if (running_.contains(letter->id)) pass_on(letter->id, message);
  } else if (const auto* stop = std::get_if<external::StopActor>(&message)) {
    if (!running_.contains(stop->id)) return;
    story_.push_back({"actor", running_[stop->id].path + " is stopped"});
    run(stop->id, message);
  } else if (changes_leadership(message)) {
    awaits_lead_ = false;
    if (any_running()) hand_over();
    output_.clear();
  }
}

void RealActors::start(external::StartActor start) {
  if (!harness_.actor_session) {
    const Status started = start_process();
    if (!started.ok()) return fail_with_process(started);
  }

  start.stepped = true;
  start.epoch += epoch_offset_;
  story_.push_back({"actor", start.path + " starts with the config " + shortened(start.config)});
  running_[start.id] = {.path = start.path};
  pass_on(start.id, start);
}

Status RealActors::start_process() {
  SHOAL_ASSIGN(auto session, harness_.fresh_session());
  harness_.start_spares();
  SHOAL_TRY(session->greet());
  harness_.actor_session = std::move(session);
  harness_.fake->proxy().take_calls();  // calls during the start belong to no actor
  return {};
}

void RealActors::pass_on(uint64_t id, const external::ToProgram& message) {
  // The delay means that an actor which is stopped right after its config never acts on it.
  Running& actor = running_[id];
  actor.due = std::min(actor.due, now() + actor_delay);
  actor.has_input = true;
  world_.step_program_at(actor.due);
  (void)harness_.actor_session->send(message);  // the next step notices a failure
}

void RealActors::hand_over() {
  const Resources before = resources();
  story_.push_back({"actor", "all are stopped, because the program is no longer the active one"});
  stop_all();
  if (const auto kind = kind_with_loss(before, resources()); !kind.empty())
    fail_(Mistake::removed_at_stop, "A " + kind + " is removed by a failover");
}

bool RealActors::step() {
  for (const auto& [id, actor] : running_) {
    if (actor.due > now()) continue;
    run(id, external::StepActor{id, world_.clock().wall().time_since_epoch() / 1ms});
    return true;
  }
  return false;
}

std::optional<external::FromProgram> RealActors::take_message() {
  if (output_.empty() || output_.front().due > now()) return std::nullopt;
  auto message = std::move(output_.front().message);
  output_.pop_front();
  return message;
}

void RealActors::run(uint64_t id, const external::ToProgram& message) {
  Session& session = *harness_.actor_session;
  Running& actor = running_[id];

  // The proxy counts from 1 in each step. A fault that is over gets the number 0, which is none.
  CallFault fault = fault_;
  fault.call -= std::min(fault.call, record_.calls);
  const auto stray_calls = harness_.fake->proxy().take_calls(fault, session.pid());
  if (!stray_calls.empty())
    harness_.notes.insert("Calls from outside of the actors' handlers were not interrupted");

  const auto answers = session.run_actor(message, id, actor.path);
  const bool interrupted = note_calls(actor);
  if (interrupted && fault.kills) {
    lose_process();
    world_.crash_controllers();
    if (fault.deletes) harness_.delete_early(objects::Propagation::background);
    return;
  }
  if (!answers.ok()) return fail_with_process(answers.status());

  if (interrupted) busy_until_ = now() + recovery_time;
  for (const auto& answer : *answers) accept(id, answer);
}

// Handles a message that the process has sent during a step of the actor `id`.
void RealActors::accept(uint64_t id, const external::FromProgram& message) {
  Running& actor = running_[id];
  if (const auto* idle = std::get_if<external::ActorIdle>(&message))
    return schedule(actor, idle->next_timer_ms);

  const auto* report = std::get_if<external::ActorReport>(&message);
  if (report && report->id == id) {
    if (report->report == actor.report) return;
    actor.report = report->report;
    actor.steps_without_news = 0;
    story_.push_back({"actor", actor.path + " reports " + shortened(report->report)});
  }

  const auto* end = std::get_if<external::ActorEnded>(&message);
  if (end && end->id == id) {
    if (!end->failure.empty()) note_failure(actor.path, end->failure);
    running_.erase(id);
  }

  output_.push_back({.due = now() + actor_delay, .message = message});
  world_.step_program_at(now() + actor_delay);
}

void RealActors::note_failure(const std::string& path, const std::string& failure) {
  story_.push_back({"actor", path + " fails: " + shortened(failure, message_bytes_max)});
  ++failures_[path];
  if (failures_[path] <= awaited_attempts)
    busy_until_ = std::max(busy_until_, now() + awaited_restart);
}

// Ends a step of the actor. `timer_ms` is the time until its next timer, or 0 if it has none.
void RealActors::schedule(Running& actor, uint64_t timer_ms) {
  // An actor that has only handled its config may fail again at its first timer.
  const bool has_recovered = !actor.has_input || timer_ms == 0 || record_.fault_happened;
  if (has_recovered) failures_.erase(actor.path);
  if (!actor.has_input) ++actor.timers;
  actor.has_input = false;

  actor.due = MonoTime::max();
  if (timer_ms == 0) return;
  Duration delay = requested_delay(timer_ms);
  ++actor.steps_without_news;
  if (actor.steps_without_news > punctual_steps) {
    const size_t late = std::min(actor.steps_without_news - punctual_steps, late_steps_max);
    delay = std::max<Duration>(delay, late * late * 1s);
  }
  actor.due = now() + delay;
  world_.step_program_at(actor.due);
}

MonoTime RealActors::next_timer() const {
  MonoTime next = MonoTime::max();
  for (const auto& [id, actor] : running_) next = std::min(next, actor.due);
  return next;
}

bool RealActors::is_busy() const {
  for (const auto& [id, actor] : running_)
    if (actor.timers < awaited_attempts && actor.due <= now() + awaited_timer_max) return true;
  return now() < busy_until_;
}

bool RealActors::note_calls(Running& actor) {
  const bool is_timer_step = !actor.has_input;
  const std::set<std::string> earlier_timer_calls = actor.timer_calls;
  bool interrupted = false;
  for (const auto& call : harness_.fake->proxy().take_calls()) {
    ++record_.calls;
    const std::string line = actor.path + " calls " + call.request;
    const bool is_repetition = is_timer_step && earlier_timer_calls.contains(line);
    if (is_repetition && !call.interrupted) continue;

    if (is_timer_step) actor.timer_calls.insert(line);
    record_.distinct_calls.push_back(record_.calls);
    story_.push_back({"actor", call.answer.empty() ? line : line + ": " + call.answer});
    if (!call.interrupted) continue;

    interrupted = true;
    record_.fault_happened = true;
    const std::string what = fault_.kills ? "the program is killed" : "the connection breaks";
    const char* when = fault_.after ? " before the answer arrives" : " before the call arrives";
    story_.push_back({"fault", what + when});
  }
  return interrupted;
}

void RealActors::lose_process() {
  harness_.actor_session.reset();
  running_.clear();
  output_.clear();
  awaits_lead_ = true;
}

void RealActors::fail_with_process(const Status& error) {
  lose_process();
  fail_(finding_of(error).mistake, error.message());
}

Resources RealActors::resources() {
  if (!harness_.fake) return {};
  auto all = harness_.fake->list();
  if (!all.ok()) {
    fail_(Mistake::bad_scenario, all.status().message());
    return {};
  }

  for (const auto& [kind, resources] : *all)
    for (const auto& resource : resources)
      if (const auto* id = resource.find("id"))
        record_.ids.insert(id->is_integer() ? std::to_string(id->integer())
                                            : std::string(id->text_or_empty()));
  return std::move(*all);
}

}  // namespace shoal::tester
