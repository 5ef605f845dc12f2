#include "actors/runtime/supervision/injections.hpp"

#include <algorithm>

#include "schema/base/work_mark.hpp"

namespace shoal {

std::shared_ptr<const Injections::List> Injections::list() const {
  const Lock lock(mutex_);
  return list_;
}

void Injections::replace(List list) {
  list_ = std::make_shared<const List>(std::move(list));
  any_.store(!list_->empty(), std::memory_order_release);
}

std::shared_ptr<Injection> Injections::add(InjectionSpec spec, Seed seed) {
  const auto added = std::make_shared<Injection>(std::move(spec), *this, seed);
  {
    const Lock lock(mutex_);
    List next = *list_;
    const auto is_later = [&](const auto& other) {
      return other->spec_.effect > added->spec_.effect;
    };
    next.insert(std::ranges::find_if(next, is_later), added);
    replace(std::move(next));
  }
  added->begin();
  return added;
}

void Injections::remove(const Injection& injection) {
  const Lock lock(mutex_);
  List next = *list_;
  std::erase_if(next, [&](const auto& each) { return each.get() == &injection; });
  replace(std::move(next));
}

void Injections::end_all() {
  const auto all = list();
  for (const auto& each : *all) each->end();
}

void Injections::reach(ActorRecord& record, Milestone milestone, uint64_t generation) {
  const MonoTime now = setup.true_clock->mono();
  if (milestone == Milestone::died)
    record.died({generation, now, setup.true_clock->wall()});
  else
    record.reach(milestone, now);
  if (!any()) return;
  const auto all = list();
  for (const auto& each : *all) each->reach(record.path(), milestone, generation, now);
}

FaultInterceptor::FaultInterceptor(const Injections::List& all,
                                   const std::shared_ptr<ActorRecord>& record, uint8_t stage)
    : record_(record), stage_(stage) {
  for (const auto& each : all)
    if (each->targets(*record)) faults_.push_back(each.get());
  if (!faults_.empty()) current_write_gate = this;
}

void FaultInterceptor::before_handler(std::unique_ptr<Letter>& letter) {
  message_ = letter->name;
  for (Injection* fault : faults_) {
    const Effect effect = fault->spec_.effect;
    if (!letter || static_cast<uint8_t>(effect) < stage_) continue;
    if (effect >= Effect::drop) {
      fault->intercept(record_, letter);
    } else if (effect == Effect::kill && fault->strikes_at(*record_, message_)) {
      strike(*fault, "while it handled " + std::string(message_));
      // Unlike Mailbox::put_back(), this does not count the death against the message.
      record_->give_back({std::move(letter), stage_}, ActorRecord::End::front);
    }
  }
}

void FaultInterceptor::in_handler() {
  for (Injection* fault : faults_) {
    const Effect effect = fault->spec_.effect;
    if (effect != Effect::crash && effect != Effect::spin) continue;
    if (fault->strikes_at(*record_, message_)) strike(*fault, "");
  }
}

void FaultInterceptor::after_handler(std::unique_ptr<Letter>& letter) {
  if (stage_ > static_cast<uint8_t>(Effect::duplicate)) return;
  for (Injection* fault : faults_)
    if (letter && fault->spec_.effect == Effect::duplicate) fault->duplicate(*record_, letter);
}

// A kill does not throw, because an exception would give the handler's object a strike.
bool FaultInterceptor::allows_write() {
  for (Injection* fault : faults_)
    if (death_.empty() && fault->strikes_before_write(*record_, message_))
      strike(*fault, "before write " + std::to_string(fault->spec_.before_write));
  return death_.empty();
}

void FaultInterceptor::strike(Injection& fault, const std::string& moment) {
  // A crash of the process is blamed on the innermost WorkMark. This one names no object.
  const WorkMark no_object("fault", "");
  const InjectionSpec& spec = fault.spec_;
  if (spec.on_trigger) spec.on_trigger(*fault.report().trigger);
  if (spec.effect == Effect::kill) death_ = "killed by the fault " + spec.name + " " + moment;
  if (spec.effect == Effect::spin) fault.spin(record_);
}

}  // namespace shoal
