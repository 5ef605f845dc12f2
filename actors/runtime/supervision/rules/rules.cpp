#include "actors/runtime/supervision/rules/rules.hpp"

#include <algorithm>
#include <utility>

#include "schema/base/backoff.hpp"

namespace shoal {
namespace {

Duration spread(Duration delay, uint32_t jitter_percent, uint64_t chance) {
  int64_t range = delay.count() / 100 * std::min<uint32_t>(jitter_percent, 100);
  if (range <= 0) return delay;
  auto offset = static_cast<int64_t>(chance % static_cast<uint64_t>(2 * range + 1)) - range;
  return delay + Duration(offset);
}

// Adds a failure and removes those that are older than the period. Returns whether the budget is
// used up.
bool count_failure(std::vector<MonoTime>& failures, const SupervisorFlags& flags, MonoTime now) {
  std::erase_if(failures, [&](MonoTime t) { return now - t > flags.period; });
  failures.push_back(now);
  return failures.size() > flags.intensity;
}

class Machine {
 public:
  Machine(SupervisorState& state, MonoTime now, uint64_t chance)
      : state_(state), now_(now), chance_(chance) {}

  void on(const ChildStarted& event);
  void on(const ChildEnded& event);
  void on(const RetryDue& event);
  void on(const AddChild& event);
  void on(const RemoveChild& event);
  void on(const EndSupervisor&) { state_.ending = true; }
  void advance(bool begin);

  std::vector<SupervisorAction> actions;

 private:
  bool ordered() const { return state_.flags.strategy != Strategy::simple_one_for_one; }
  Child* find(const std::string& id);
  void set(Child& child, Condition condition);
  void ended_by_itself(Child& child);
  void failed(Child& child, bool was_up);
  void wait(Child& child, Duration delay);
  void drop_forgotten();
  bool must_stop(const Child& c) const { return !c.wanted || state_.ending; }
  void stop(Child& child);
  bool stop_ordered();
  void stop_unordered();
  void start(Child& child);
  void start_ordered();
  void start_unordered(bool all);
  void note_first_start();

  SupervisorState& state_;
  MonoTime now_;
  uint64_t chance_;
  Child* touched_ = nullptr;  // the child that the event is about
};

bool runs(const Child& c) {
  return c.condition == Condition::up || c.condition == Condition::starting;
}

Child* Machine::find(const std::string& id) {
  touched_ = state_.children.find(id);
  return touched_;
}

void Machine::set(Child& child, Condition condition) {
  if (child.condition == Condition::down) ++state_.not_down;
  child.condition = condition;
  if (condition == Condition::down) --state_.not_down;
}

void Machine::on(const ChildStarted& event) {
  Child* child = find(event.id);
  if (!child || child->condition != Condition::starting) return;
  set(*child, Condition::up);
  child->up_since = now_;
  // The child stops being degraded after a whole period without a failure.
  if (child->degraded) actions.push_back(RetryLater{event.id, state_.flags.period});
}

void Machine::on(const ChildEnded& event) {
  Child* child = find(event.id);
  if (!child || child->condition == Condition::down) return;
  Condition before = child->condition;
  set(*child, Condition::down);
  bool expected = before == Condition::stopping || must_stop(*child);
  if (state_.ending) return;
  if (expected) {
    if (child->rules.restart == Restart::temporary) child->forget = true;
    return;
  }
  bool again = child->rules.restart == Restart::permanent ||
               (child->rules.restart == Restart::transient && event.exit == Exit::failure);
  if (again) {
    failed(*child, before == Condition::up);
  } else {
    ended_by_itself(*child);
  }
}

void Machine::ended_by_itself(Child& child) {
  child.wanted = false;
  // Temporary children are never restarted. With simple_one_for_one, transient ones that ended
  // normally are not needed any more, either.
  child.forget = child.rules.restart == Restart::temporary || !ordered();
}

void Machine::failed(Child& child, bool was_up) {
  const auto& flags = state_.flags;
  if (was_up && now_ - child.up_since >= flags.period) {
    child.streak = 0;
    if (child.degraded) actions.push_back(MarkDegraded{child.rules.id, false});
    child.degraded = false;
  }
  ++child.streak;
  Duration delay = back_off_delay(flags.back_off, child.streak, chance_);
  if (count_failure(child.failures, flags, now_) || child.degraded) {
    child.failures.clear();
    if (!child.degraded) actions.push_back(MarkDegraded{child.rules.id, true});
    child.degraded = true;
    delay = spread(flags.degraded_retry, flags.back_off.jitter_percent, chance_);
  }
  if (delay > Duration::zero() || !was_up) wait(child, delay);
}

void Machine::wait(Child& child, Duration delay) {
  child.waiting = true;
  actions.push_back(RetryLater{child.rules.id, delay});
}

void Machine::on(const RetryDue& event) {
  Child* child = find(event.id);
  if (!child) return;
  child->waiting = false;
  if (child->degraded && child->condition == Condition::up &&
      now_ - child->up_since >= state_.flags.period) {
    child->degraded = false;
    child->streak = 0;
    actions.push_back(MarkDegraded{event.id, false});
  }
}

void Machine::on(const AddChild& event) {
  if (find(event.rules.id) || state_.ending) return;
  state_.children.add(event.rules);
  find(event.rules.id);
}

void Machine::on(const RemoveChild& event) {
  if (Child* child = find(event.id)) {
    child->wanted = false;
    child->forget = true;
  }
}

void Machine::drop_forgotten() {
  if (!touched_ || !touched_->forget || touched_->condition != Condition::down) return;
  std::string id = touched_->rules.id;
  touched_ = nullptr;
  state_.children.erase(id);
  actions.push_back(ForgetChild{id});
}

void Machine::stop(Child& child) {
  set(child, Condition::stopping);
  child.waiting = false;
  actions.push_back(StopChildNow{child.rules.id, child.rules.shutdown});
}

// Stops children from last to first, one at a time. Returns true while starts have to wait for
// this.
bool Machine::stop_ordered() {
  for (const auto& [place, child] : state_.children) {
    if (child.condition == Condition::stopping) return true;
  }
  for (auto at = state_.children.end(); at != state_.children.begin();) {
    Child& child = (--at)->second;
    if (!runs(child) || !must_stop(child)) continue;
    stop(child);
    return true;
  }
  return false;
}

// With simple_one_for_one, an event affects only its own child, or all children once.
void Machine::stop_unordered() {
  if (!state_.ending) {
    if (touched_ && runs(*touched_) && must_stop(*touched_)) stop(*touched_);
    return;
  }
  if (state_.stops_asked) return;
  state_.stops_asked = true;
  for (auto at = state_.children.end(); at != state_.children.begin();) {
    Child& child = (--at)->second;
    if (runs(child)) stop(child);
  }
}

// Starts children from first to last. Until all have started once, only one starts at a time.
void Machine::start_ordered() {
  bool starting = std::ranges::any_of(state_.children, [](const auto& entry) {
    return entry.second.wanted && entry.second.condition == Condition::starting;
  });
  for (auto& [place, child] : state_.children) {
    if (starting && !state_.ever_up) return;
    if (!child.wanted || child.waiting || child.condition != Condition::down) continue;
    start(child);
    starting = true;
  }
}

void Machine::start(Child& child) {
  set(child, Condition::starting);
  actions.push_back(StartChildNow{child.rules.id});
}

void Machine::start_unordered(bool all) {
  auto due = [](const Child& c) {
    return c.wanted && !c.waiting && c.condition == Condition::down;
  };
  if (touched_ && due(*touched_)) start(*touched_);
  if (!all) return;
  for (auto& [place, child] : state_.children) {
    if (due(child)) start(child);
  }
}

void Machine::note_first_start() {
  if (state_.ever_up) return;
  state_.ever_up = true;
  for (const auto& [place, c] : state_.children) {
    if (c.wanted && !c.waiting && c.condition != Condition::up) {
      state_.ever_up = false;
      return;
    }
  }
}

void Machine::advance(bool begin) {
  drop_forgotten();
  bool stopping = false;
  if (ordered()) {
    stopping = stop_ordered();
  } else {
    stop_unordered();
  }
  if (!state_.ending && !stopping) {
    if (ordered()) {
      start_ordered();
    } else {
      start_unordered(begin);
    }
    note_first_start();
  }
  if (state_.ending && state_.not_down == 0 && !state_.ended) {
    state_.ended = true;
    actions.push_back(EndSelf{});
  }
}

}  // namespace

Child* ChildList::find(const std::string& id) {
  auto place = places_.find(id);
  return place == places_.end() ? nullptr : &children_.at(place->second);
}

void ChildList::add(ChildRules rules) {
  places_[rules.id] = next_;
  children_[next_++].rules = std::move(rules);
}

void ChildList::erase(const std::string& id) {
  auto place = places_.find(id);
  if (place == places_.end()) return;
  children_.erase(place->second);
  places_.erase(place);
}

SupervisorState make_supervisor_state(SupervisorFlags flags, std::vector<ChildRules> children) {
  SupervisorState state;
  state.flags = flags;
  for (auto& rules : children) state.children.add(std::move(rules));
  return state;
}

Decision decide(SupervisorState state, const std::optional<SupervisorEvent>& event, MonoTime now,
                uint64_t chance) {
  Machine machine(state, now, chance);
  if (event) std::visit([&](const auto& e) { machine.on(e); }, *event);
  machine.advance(!event);
  return {std::move(state), std::move(machine.actions)};
}

Duration back_off_delay(const BackOff& back_off, uint32_t streak, uint64_t chance) {
  if (streak <= 1 || back_off.base <= Duration::zero()) return Duration::zero();
  const Duration delay = exponential_backoff(back_off.base, back_off.cap, streak - 1);
  return spread(delay, back_off.jitter_percent, chance);
}

}  // namespace shoal
