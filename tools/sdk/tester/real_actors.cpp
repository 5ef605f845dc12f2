#include "tools/sdk/tester/real_actors.hpp"

#include <algorithm>

#include "tools/sdk/tester/scripted_actors.hpp"

namespace shoal::tester {
namespace {

// After a config, the cluster is not at rest until an actor has had this many timers or failures.
constexpr size_t awaited_attempts = 6;
constexpr Duration awaited_timer_max = 1min, awaited_restart = 35s;
// The time for an actor or its controller to recover from a broken connection.
constexpr Duration recovery_time = 5min + 10s;
// After so many steps with the same report, timers fire later and later, or days would take long.
constexpr size_t punctual_steps = 100;

}  // namespace

RealActors::RealActors(Harness& harness, controllers::testing::World& world, Story& story,
                       CallFault fault, uint64_t epoch_offset, Fail fail)
    : harness_(harness),
      world_(world),
      story_(story),
      fault_(fault),
      epoch_offset_(epoch_offset),
      fail_(std::move(fail)) {}

OutsideRecord RealActors::finish() {
  OutsideRecord record = record_;
  while (any_running()) run(running_.begin()->first, external::StopActor{running_.begin()->first});
  return record;
}

void RealActors::handle(const external::ToProgram& message) {
  if (const auto* first = std::get_if<external::StartActor>(&message)) {
    if (!awaits_lead_ && scenario::runs_actors(harness_.scenario, first->type)) start(*first);
  } else if (const auto* change = std::get_if<external::ConfigureActor>(&message)) {
    if (!running_.contains(change->id)) return;
    Running& actor = running_[change->id];
    actor = {actor.path};
    story_.push_back({"actor", actor.path + " gets the config " + shortened(change->config)});
    pass_on(change->id, message);
  } else if (const auto* letter = std::get_if<external::ActorMessage>(&message)) {
    if (running_.contains(letter->id)) pass_on(letter->id, message);
  } else if (const auto* stop = std::get_if<external::StopActor>(&message)) {
    if (!running_.contains(stop->id)) return;
    story_.push_back({"actor", running_[stop->id].path + " is stopped"});
    run(stop->id, message);
  } else if (std::holds_alternative<external::StandBy>(message) ||
             std::holds_alternative<external::Lead>(message)) {
    awaits_lead_ = false;
    if (any_running()) hand_over();
    output_.clear();
  }
}

void RealActors::start(external::StartActor start) {
  if (!harness_.actor_session) {
    auto session = harness_.fresh_session();
    harness_.start_spares();
    const Status greeted = session.ok() ? (*session)->greet().status() : session.status();
    if (!greeted.ok()) return lose_process(greeted);
    harness_.actor_session = std::move(*session);
    harness_.fake->proxy().take_calls();
  }
  start.stepped = true;
  start.epoch += epoch_offset_;
  story_.push_back({"actor", start.path + " starts with the config " + shortened(start.config)});
  running_[start.id] = {start.path};
  pass_on(start.id, start);
}

void RealActors::pass_on(uint64_t id, const external::ToProgram& message) {
  // An actor that is stopped right after its config has no time to act on it.
  running_[id].due = std::min(running_[id].due, now() + actor_delay);
  world_.step_program_at(running_[id].due);
  running_[id].has_input = true;
  (void)harness_.actor_session->send(message);  // the next step notices a failure
}

void RealActors::hand_over() {
  const Resources before = resources();
  story_.push_back({"actor", "all are stopped, because the program is no longer the active one"});
  finish();
  if (const auto kind = kind_with_loss(before, resources()); !kind.empty())
    fail_(Mistake::removed_at_stop, "A " + kind + " is removed by a failover");
}

bool RealActors::step() {
  const auto due =
      std::ranges::find_if(running_, [&](auto& one) { return one.second.due <= now(); });
  if (due == running_.end()) return false;
  run(due->first, external::StepActor{due->first, world_.clock().wall().time_since_epoch() / 1ms});
  return true;
}

std::optional<external::FromProgram> RealActors::next() {
  if (output_.empty() || output_.front().first > now()) return std::nullopt;
  auto message = std::move(output_.front().second);
  output_.pop_front();
  return message;
}

void RealActors::run(uint64_t id, const external::ToProgram& message) {
  Session& session = *harness_.actor_session;
  Running& actor = running_[id];
  CallFault fault = fault_;
  fault.call -= std::min(fault.call, record_.calls);
  if (!harness_.fake->proxy().take_calls(fault, session.pid()).empty())
    harness_.notes.insert("Calls from outside of the actors' handlers were not interrupted");
  const auto answers = session.run_actor(message, id, actor.path);
  const bool interrupted = note_calls(actor);
  if (interrupted && fault.kills) {
    lose_process({});
    world_.crash_controllers();
    if (fault.deletes) harness_.delete_early(objects::Propagation::background);
    return;
  }
  if (!answers.ok()) return lose_process(answers.status());
  if (interrupted) busy_until_ = now() + recovery_time;
  for (const auto& answer : *answers) accept(id, answer);
}

void RealActors::accept(uint64_t id, const external::FromProgram& message) {
  Running& actor = running_[id];
  if (const auto* idle = std::get_if<external::ActorIdle>(&message))
    return schedule(actor, idle->next_timer_ms);
  if (const auto* report = std::get_if<external::ActorReport>(&message);
      report && report->id == id) {
    if (std::exchange(actor.report, report->report) == report->report) return;
    actor.steps_without_news = 0;
    story_.push_back({"actor", actor.path + " reports " + shortened(report->report)});
  }
  if (const auto* end = std::get_if<external::ActorEnded>(&message); end && end->id == id) {
    if (!end->failure.empty()) {
      story_.push_back({"actor", actor.path + " fails: " + shortened(end->failure, 200)});
      if (++failures_[actor.path] <= awaited_attempts)
        busy_until_ = std::max(busy_until_, now() + awaited_restart);
    }
    running_.erase(id);
  }
  output_.emplace_back(now() + actor_delay, message);
  world_.step_program_at(now() + actor_delay);
}

void RealActors::schedule(Running& actor, uint64_t timer_ms) {
  if (!actor.has_input || timer_ms == 0 || record_.fault_happened) failures_.erase(actor.path);
  actor.timers += !std::exchange(actor.has_input, false);
  actor.due = MonoTime::max();
  if (timer_ms == 0) return;
  Duration delay = std::min<uint64_t>(timer_ms, 1ull << 40) * 1ms;
  if (++actor.steps_without_news > punctual_steps) {
    const size_t late = std::min<size_t>(actor.steps_without_news - punctual_steps, 1000);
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
  return now() < busy_until_ || std::ranges::any_of(
                                    running_,
                                    [&](const auto& one) {
                                      return one.second.timers < awaited_attempts &&
                                             one.second.due <= now() + awaited_timer_max;
                                    });
}

bool RealActors::note_calls(Running& actor) {
  const std::set<std::string> repeated = actor.timer_calls;
  bool interrupted = false;
  for (const auto& call : harness_.fake->proxy().take_calls()) {
    ++record_.calls;
    const std::string line = actor.path + " calls " + call.request;
    if (!actor.has_input && repeated.contains(line) && !call.interrupted) continue;
    if (!actor.has_input) actor.timer_calls.insert(line);
    record_.distinct_calls.push_back(record_.calls);
    story_.push_back({"actor", line + (call.answer.empty() ? "" : ": " + call.answer)});
    if (!call.interrupted) continue;
    interrupted = record_.fault_happened = true;
    story_.push_back(
        {"fault", std::string(fault_.kills ? "the program is killed" : "the connection breaks") +
                      (fault_.after ? " before the answer arrives" : " before the call arrives")});
  }
  return interrupted;
}

void RealActors::lose_process(const Status& error) {
  harness_.actor_session.reset();
  running_.clear();
  output_.clear();
  awaits_lead_ = true;
  if (!error.ok()) fail_(finding_of(error).mistake, error.message());
}

Resources RealActors::resources() {
  auto all = harness_.fake ? harness_.fake->list() : Resources();
  if (!all.ok()) {
    fail_(Mistake::bad_scenario, all.status().message());
    return {};
  }
  for (const auto& [kind, resources] : *all)
    for (const auto& one : resources)
      if (const auto* id = one.find("id"))
        record_.ids.insert(id->is_integer() ? std::to_string(id->integer())
                                            : std::string(id->text_or_empty()));
  return std::move(*all);
}

}  // namespace shoal::tester
