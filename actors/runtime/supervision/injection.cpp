#include <algorithm>

#include "actors/runtime/supervision/injections.hpp"
#include "schema/base/actor_path.hpp"

namespace shoal {
namespace {

uint8_t stage_after(Effect effect) {
  return static_cast<uint8_t>(static_cast<uint8_t>(effect) + 1);
}

// An actor's own timers and results are never lost or repeated, because nobody would send them
// again and their handlers often start the next step.
bool is_own_message(const Letter& letter) {
  return letter.generation != 0;
}

Loss loss_of(const InjectionSpec& spec, const Letter& letter) {
  return spec.effect == Effect::drop && !is_own_message(letter) ? spec.loss : Loss::redelivered;
}

}  // namespace

Injection::Injection(InjectionSpec spec, Injections& owner, Seed seed)
    : spec_(std::move(spec)), owner_(owner), clock_(*owner.setup.true_clock), random_(seed) {}

void Injection::begin() {
  retry_kill();
  const auto record = owner_.setup.registry->find(spec_.path);
  const Lock lock(mutex_);
  if (ended_) return;
  deadline_ = call_at(spec_.ends, &Injection::end);
  if (has_moment() || spec_.effect == Effect::kill) return;
  if (spec_.effect >= Effect::drop) report_.trigger = Trigger{clock_.mono(), spec_.path, ""};
  if (!record || spec_.below) return;
  if (spec_.effect == Effect::suspend) pause(record);
  if (spec_.effect >= Effect::drop) return;
  // A crash or a spin needs a handler to run in. No incarnation has this generation.
  auto letter = std::make_unique<JobLetter>(nullptr);
  letter->generation = UINT64_MAX;
  letter->name = "fault";
  record->give_back({std::move(letter), 0}, ActorRecord::End::front);
}

void Injection::retry_kill() {
  Lock lock(mutex_);
  if (ended_ || spec_.effect != Effect::kill || has_moment() || report_.trigger) return;
  const auto record = owner_.setup.registry->find(spec_.path);
  const auto incarnation = record ? record->incarnation() : nullptr;
  if (!incarnation) return;
  const Trigger trigger{clock_.mono(), spec_.path, ""};
  report_.trigger = trigger;
  lock.unlock();
  if (spec_.on_trigger) spec_.on_trigger(trigger);
  incarnation->kill();
}

// Destroying a letter may call back, so `lost` outlives the lock, here and below.
void Injection::end() {
  std::deque<Held> lost;
  const auto self = shared_from_this();
  const Lock lock(mutex_);
  if (ended_.exchange(true)) return;
  while (!held_.empty()) let_go_oldest(lost);
  measure(report_);
  for (const auto& record : std::exchange(paused_, {})) record->unpause();
  owner_.setup.timers->cancel(deadline_);
  // This comes last: an actor that no longer sees the fault finds the returned letters first.
  owner_.remove(*this);
}

InjectionReport Injection::report() const {
  const Lock lock(mutex_);
  InjectionReport report = report_;
  if (!ended_) measure(report);
  return report;
}

void Injection::measure(InjectionReport& report) const {
  for (const auto& record : paused_) report.waiting += record->waiting();
  if (spec_.effect == Effect::spin && report.trigger)
    report.spun = std::max(std::min(clock_.mono(), spec_.ends) - report.trigger->at, 0ns);
}

// A supervisor must keep restarting its children, so only deaths and spins affect it.
bool Injection::targets(const ActorRecord& record) const {
  if (spec_.effect >= Effect::drop && record.supervisor()) return false;
  return spec_.below ? is_at_or_below(record.path(), spec_.path) : record.path() == spec_.path;
}

// Triggers the fault if this message is its moment.
bool Injection::is_due(const ActorRecord& record, std::string_view message) {
  if (report_.seen.size() < seen_types_max) report_.seen.insert(message);
  if (report_.trigger) return true;
  if (spec_.before_write != 0 || (has_moment() && message != spec_.handling)) return false;
  report_.trigger = Trigger{clock_.mono(), record.path(), spec_.handling};
  return true;
}

bool Injection::strikes_at(const ActorRecord& record, std::string_view message) {
  if (spec_.effect == Effect::kill && !has_moment()) return false;
  const Lock lock(mutex_);
  return !ended_ && !report_.trigger && is_due(record, message);
}

bool Injection::strikes_before_write(const ActorRecord& record, std::string_view message) {
  const Lock lock(mutex_);
  if (ended_ || spec_.before_write == 0 || report_.trigger) return false;
  if (++report_.writes < spec_.before_write) return false;
  report_.trigger = Trigger{clock_.mono(), record.path(), std::string(message)};
  return true;
}

bool Injection::chooses(const Letter& letter) {
  return letter.name == spec_.message && random_.below(100) < spec_.percent;
}

// An actor relies on the order of its own results, such as those of the writes of the log.
bool Injection::would_overtake(const std::shared_ptr<ActorRecord>& record,
                               const Letter& letter) const {
  if (!is_own_message(letter) || letter.name != spec_.message) return false;
  return std::ranges::any_of(held_, [&](const Held& each) {
    return each.receiver == record && is_own_message(*each.letter);
  });
}

void Injection::intercept(const std::shared_ptr<ActorRecord>& record, LetterPtr& letter) {
  std::deque<Held> lost;
  const Lock lock(mutex_);
  const uint8_t next = stage_after(spec_.effect);
  const bool holds = spec_.effect == Effect::drop || spec_.effect == Effect::delay;
  if (ended_) {
    // The actor took this letter while the fault ended. It must not overtake the returned ones.
    if (holds && letter->name == spec_.message)
      record->give_back({std::move(letter), next}, ActorRecord::End::back);
    return;
  }
  if (!is_due(*record, letter->name) || spec_.effect == Effect::duplicate) return;
  if (holds) {
    if (chooses(*letter) || would_overtake(record, *letter)) hold(record, letter, lost);
    return;
  }
  pause(record);
  record->give_back({std::move(letter), next}, ActorRecord::End::front);
  if (spec_.effect != Effect::slow) return;
  ++report_.affected;
  call_at(clock_.mono() + spec_.delay, [record](Injection& self) { self.resume(record); });
}

void Injection::hold(const std::shared_ptr<ActorRecord>& record, LetterPtr& letter,
                     std::deque<Held>& lost) {
  ++report_.affected;
  const Loss loss = loss_of(spec_, *letter);
  Held held{record, std::move(letter), clock_.mono() + spec_.delay};
  if (loss == Loss::silent) return lost.push_back(std::move(held));
  if (loss == Loss::merged) {
    const auto older = std::ranges::find_if(held_, [&](const Held& each) {
      return each.receiver == record && !is_own_message(*each.letter);
    });
    if (older != held_.end()) {
      std::swap(*older, held);
      return lost.push_back(std::move(held));
    }
  }
  if (spec_.effect == Effect::delay && held_.empty()) call_at(held.due, &Injection::release_due);
  held_.push_back(std::move(held));
  if (held_.size() > held_letters_max) let_go_oldest(lost);
}

void Injection::let_go_oldest(std::deque<Held>& lost) {
  Held held = std::move(held_.front());
  held_.pop_front();
  if (loss_of(spec_, *held.letter) == Loss::unanswered) return lost.push_back(std::move(held));
  report_.redelivered += spec_.effect == Effect::drop;
  held.receiver->give_back({std::move(held.letter), stage_after(spec_.effect)},
                           ActorRecord::End::back);
  lost.push_back(std::move(held));  // it may be the last owner of the record and its letters
}

void Injection::release_due() {
  std::deque<Held> lost;
  const Lock lock(mutex_);
  while (!held_.empty() && held_.front().due <= clock_.mono()) let_go_oldest(lost);
  if (!held_.empty()) call_at(held_.front().due, &Injection::release_due);
}

// The same letter is handled again, so both handlers share its Reply and the first answer counts.
void Injection::duplicate(ActorRecord& record, LetterPtr& letter) {
  const Lock lock(mutex_);
  if (ended_ || !report_.trigger || is_own_message(*letter) || !chooses(*letter)) return;
  ++report_.affected;
  record.give_back({std::move(letter), stage_after(spec_.effect)}, ActorRecord::End::front);
}

void Injection::spin(const std::shared_ptr<ActorRecord>& record) {
  Lock lock(mutex_);
  if (ended_) return;
  // Simulated time cannot pass inside a handler, so the actor only stops taking messages.
  if (owner_.setup.deterministic) return pause(record);
  lock.unlock();
  while (!ended_.load(std::memory_order_relaxed) && clock_.mono() < spec_.ends) {
  }
}

void Injection::pause(const std::shared_ptr<ActorRecord>& record) {
  if (paused_.insert(record).second) record->pause();
}

void Injection::resume(const std::shared_ptr<ActorRecord>& record) {
  const Lock lock(mutex_);
  if (paused_.erase(record) != 0) record->unpause();
}

// The clock of the timers may run fast during a clock fault, so each timer checks the true one.
TimerId Injection::call_at(MonoTime at, std::function<void(Injection&)> action) {
  const MonoTime due = owner_.setup.timer_clock->mono() + (at - clock_.mono());
  return owner_.setup.timers->schedule(due, [weak = weak_from_this(), at, action] {
    const auto self = weak.lock();
    if (!self) return;
    if (self->clock_.mono() >= at) return action(*self);
    const Lock lock(self->mutex_);
    if (!self->ended_) self->call_at(at, action);
  });
}

void Injection::reach(const std::string& path, Milestone milestone, uint64_t generation,
                      MonoTime now) {
  const Lock lock(mutex_);
  if (spec_.effect != Effect::kill || !report_.trigger) return;
  const std::string& victim = report_.trigger->actor;
  auto& recovery = report_.recovery;
  if (recovery && recovery->working) return;
  if (milestone == Milestone::died && is_at_or_below(path, victim)) ++report_.deaths;
  if (path != victim) return;
  if (milestone == Milestone::died && !recovery) recovery = Recovery{generation, now};
  if (!recovery) return;
  recovery->reach(milestone, now);
  if (milestone == Milestone::started) report_.generation = generation;
}

}  // namespace shoal
