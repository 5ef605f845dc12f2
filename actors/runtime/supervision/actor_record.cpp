#include "actors/runtime/supervision/actor_record.hpp"

#include <algorithm>
#include <utility>

#include "schema/base/actor_path.hpp"

namespace shoal {
namespace {

// A message id has the number of the record above these bits, and the id of the letter in them.
constexpr int letter_id_bits = 32;

}  // namespace

std::string_view actor_state_name(ActorState state) {
  switch (state) {
    case ActorState::starting:
      return "starting";
    case ActorState::running:
      return "running";
    case ActorState::restarting:
      return "restarting";
    case ActorState::degraded:
      return "degraded";
    case ActorState::suspended:
      return "suspended";
  }
  return "unknown";
}

ActorRecord::ActorRecord(uint32_t number, std::string path, std::string_view kind, bool supervisor,
                         std::shared_ptr<Mailbox> mailbox)
    : number_(number),
      path_(std::move(path)),
      kind_(kind),
      supervisor_(supervisor),
      mailbox_(std::move(mailbox)) {}

void ActorRecord::starting(std::shared_ptr<IncarnationHandle> incarnation) {
  Lock lock(mutex_);
  incarnation_.swap(incarnation);
  ++starts_;
}

void ActorRecord::running(uint64_t generation, WallTime now) {
  Lock lock(mutex_);
  up_ = true;
  generation_ = generation;
  started_ = now;
}

void ActorRecord::ended(const IncarnationHandle* incarnation) {
  std::shared_ptr<IncarnationHandle> gone;
  Lock lock(mutex_);
  if (incarnation_.get() != incarnation) return;
  gone.swap(incarnation_);
  up_ = false;
  handling_since_ = {};
}

void ActorRecord::degraded(bool degraded) {
  Lock lock(mutex_);
  degraded_ = degraded;
}

void ActorRecord::begin(const Letter& letter, MonoTime now) {
  Lock lock(mutex_);
  if (letter.posted != MonoTime{}) wait_time_ += std::max(now - letter.posted, 0ns);
  handling_ = letter.name;
  handling_since_ = now;
  ++handled_;
}

void ActorRecord::finish(MonoTime now) {
  Lock lock(mutex_);
  handler_time_ += now - handling_since_;
  handling_since_ = {};
}

void ActorRecord::crashed(CrashReport report) {
  Lock lock(mutex_);
  quarantined_ += report.quarantined;
  last_crash_ = std::move(report);
}

void ActorRecord::died(Recovery recovery) {
  Lock lock(mutex_);
  recovery_ = recovery;
  started_at_ = working_at_ = std::nullopt;
}

void ActorRecord::reach(Milestone milestone, MonoTime now) {
  Lock lock(mutex_);
  if (recovery_) recovery_->reach(milestone, now);
  if (milestone == Milestone::started) {
    started_at_ = now;
    working_at_.reset();
  }
  if (milestone >= Milestone::working) working_at_ = now;
}

ActorRecord::Returned ActorRecord::take_returned() {
  if (!has_returned_.load(std::memory_order_acquire) || mailbox_->suspended()) return {};
  Lock lock(mutex_);
  if (returned_.empty()) return {};
  Returned first = std::move(returned_.front());
  returned_.pop_front();
  has_returned_ = !returned_.empty();
  return first;
}

void ActorRecord::give_back(Returned letter, End end) {
  {
    Lock lock(mutex_);
    returned_.insert(end == End::front ? returned_.begin() : returned_.end(), std::move(letter));
    has_returned_ = true;
  }
  if (const auto running = incarnation()) running->wake();
}

// Destroying a letter may call back, so it happens after the lock is released.
void ActorRecord::close() {
  mailbox_->close();
  std::list<Returned> gone;
  Lock lock(mutex_);
  gone.swap(returned_);
  has_returned_ = false;
}

size_t ActorRecord::waiting() const {
  const size_t in_mailbox = mailbox_->depth();
  Lock lock(mutex_);
  return in_mailbox + returned_.size();
}

void ActorRecord::update_mailbox(int pauses, std::optional<bool> suspended) {
  Lock lock(pause_mutex_);
  pauses_ += pauses;
  suspended_ = suspended.value_or(suspended_);
  mailbox_->suspend(suspended_ || pauses_ > 0);
  // The mailbox wakes the actor only for its own letters.
  if (const auto running = incarnation(); running && has_returned_) running->wake();
}

uint64_t ActorRecord::message_id(uint64_t letter_id) const {
  return uint64_t{number_} << letter_id_bits | static_cast<uint32_t>(letter_id);
}

ActorView ActorRecord::view(MonoTime now) const {
  ActorView view;
  view.path = path_;
  if (auto slash = path_.rfind('/'); slash != path_.npos) view.parent = path_.substr(0, slash);
  view.kind = kind_;
  view.supervisor = supervisor_;
  view.mailbox_depth = waiting();
  if (auto oldest = mailbox_->oldest_posted(); oldest && oldest->time_since_epoch().count()) {
    view.oldest_message = std::max<Duration>(now - *oldest, 0ns);
  }
  bool suspended = mailbox_->suspended();
  Lock lock(mutex_);
  view.generation = generation_;
  view.restarts = starts_ ? starts_ - 1 : 0;
  view.started = started_;
  view.handled = handled_;
  view.quarantined = quarantined_;
  view.last_crash = last_crash_;
  view.cpu_time = Duration(cpu_ns_.load(std::memory_order_relaxed));
  view.handler_time = handler_time_;
  view.wait_time = wait_time_;
  view.recovery = recovery_;
  view.started_at = started_at_;
  view.working_at = working_at_;
  if (handling_since_ != MonoTime{}) {
    view.handling = std::max<Duration>(now - handling_since_, 0ns);
    view.handling_message = handling_;
  }
  if (degraded_) {
    view.state = ActorState::degraded;
  } else if (up_) {
    view.state = suspended ? ActorState::suspended : ActorState::running;
  } else {
    view.state = generation_ ? ActorState::restarting : ActorState::starting;
  }
  return view;
}

std::shared_ptr<IncarnationHandle> ActorRecord::incarnation() const {
  Lock lock(mutex_);
  return incarnation_;
}

std::shared_ptr<ActorRecord> ActorRegistry::record(const std::string& path, std::string_view kind,
                                                   bool supervisor,
                                                   const std::shared_ptr<Mailbox>& mailbox) {
  std::shared_ptr<ActorRecord> old;
  Lock lock(mutex_);
  auto& record = records_[path];
  if (!record || record->mailbox() != mailbox) {
    do ++last_number_;
    while (last_number_ == 0 || by_number_.contains(last_number_));
    old = std::exchange(
        record, std::make_shared<ActorRecord>(last_number_, path, kind, supervisor, mailbox));
    by_number_[last_number_] = record.get();
    if (old) by_number_.erase(old->number());
  }
  return record;
}

std::shared_ptr<ActorRecord> ActorRegistry::find(const std::string& path) const {
  Lock lock(mutex_);
  auto at = records_.find(path);
  return at == records_.end() ? nullptr : at->second;
}

void ActorRegistry::forget(const std::string& path) {
  decltype(records_)::node_type gone;
  Lock lock(mutex_);
  gone = records_.extract(path);
  if (gone) by_number_.erase(gone.mapped()->number());
}

std::vector<std::shared_ptr<ActorRecord>> ActorRegistry::all(const std::string& under) const {
  std::vector<std::shared_ptr<ActorRecord>> all;
  Lock lock(mutex_);
  for (auto at = records_.lower_bound(under); at != records_.end(); ++at) {
    if (!at->first.starts_with(under)) break;
    if (under.empty() || is_at_or_below(at->first, under)) all.push_back(at->second);
  }
  return all;
}

std::string ActorRegistry::sender_of(const Letter& letter) const {
  Lock lock(mutex_);
  const auto at = by_number_.find(static_cast<uint32_t>(letter.cause >> letter_id_bits));
  return at == by_number_.end() ? "" : at->second->path();
}

}  // namespace shoal
