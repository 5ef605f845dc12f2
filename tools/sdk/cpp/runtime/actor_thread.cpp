#include "tools/sdk/cpp/runtime/actor_thread.hpp"

#include <algorithm>
#include <stdexcept>
#include <thread>
#include <utility>

#include "actors/controllers/sdk/call.hpp"
#include "actors/controllers/sdk/set_fields.hpp"
#include "schema/base/random.hpp"

namespace shoal::sdk {
namespace {

constexpr size_t peer_bytes_max = 1024;  // shoald ends the session at a longer path
constexpr Duration start_gap = 10ms, start_delay_max = 5s;
constexpr Duration starvation_time = 1min;
constexpr Duration timer_delay_max = std::chrono::years(100);  // sums must not overflow

Duration jitter_up_to(Duration most) {
  return Duration(entropy() % uint64_t(most.count() + 1));
}

// Lets the constructor of an actor use the functions of its base class.
thread_local ActorThread* current_actor_thread = nullptr;

ActorThread& this_actor_thread() {
  if (!current_actor_thread)
    throw std::logic_error("only shoal creates actors: declare them with context.actor<A>()");
  return *current_actor_thread;
}

std::string bounded_json(const schema::Struct& type, const void* value) {
  std::string json = set_fields(type, value);
  if (json.size() > ActorThread::json_bytes_max)
    throw std::length_error("a " + std::string(type.name) + " is larger than 64 KiB");
  return json;
}

}  // namespace

ActorType::ActorType(MakeActor maker, size_t concurrency)
    : make(maker), limit(std::make_shared<ConcurrencyLimit>(concurrency)) {}

Duration ConcurrencyLimit::start_delay() {
  const Lock lock(mutex_);
  const MonoTime now = std::chrono::steady_clock::now();
  const Duration period = std::clamp<Duration>(starts_end_ - now, 0s, start_delay_max);
  starts_end_ = now + period + start_gap;
  return jitter_up_to(period);
}

void ConcurrencyLimit::enter(ActorThread& actor) {
  const Lock lock(mutex_);
  waiting_.push_back(&actor);
  admit();
}

void ConcurrencyLimit::leave(ActorThread& actor) {
  const Lock lock(mutex_);
  if (std::erase(working_, &actor) == 0) std::erase(waiting_, &actor);
  admit();
}

void ConcurrencyLimit::admit() {
  for (auto at = waiting_.begin(); at != waiting_.end() && working_.size() < count_;) {
    ActorThread& next = **at;
    const auto same_path = [&](ActorThread* other) {
      return other->start_.path == next.start_.path;
    };
    if (std::ranges::any_of(working_, same_path)) {
      ++at;
      continue;
    }
    at = waiting_.erase(at);
    working_.push_back(&next);
    ++turns_;
    const Lock lock(next.mutex_);
    next.has_turn_ = true;
    next.woken_.notify_one();
  }
}

std::shared_ptr<ActorThread> ActorThread::start(const ActorType& type, external::StartActor start,
                                                std::shared_ptr<SendQueue> send_queue) {
  auto made = std::make_shared<ActorThread>(type, std::move(start), std::move(send_queue));
  std::thread([made] { made->run(); }).detach();
  return made;
}

ActorThread::ActorThread(ActorType type, external::StartActor start,
                         std::shared_ptr<SendQueue> send_queue)
    : type_(std::move(type)),
      start_(std::move(start)),
      send_queue_(std::move(send_queue)),
      config_(external::ConfigureActor{start_.id, start_.config, start_.config_number}) {}

void ActorThread::configure(external::ConfigureActor config) {
  const Lock lock(mutex_);
  config_ = std::move(config);
  woken_.notify_one();
}

void ActorThread::deliver(external::ActorMessage message) {
  const Lock lock(mutex_);
  if (messages_.size() < messages_max) messages_.push_back(std::move(message));
  woken_.notify_one();
}

void ActorThread::step(int64_t now_unix_ms) {
  const Lock lock(mutex_);
  step_unix_ms_ = now_unix_ms;
  paused_ = false;
  woken_.notify_one();
}

void ActorThread::stop() {
  const Lock lock(mutex_);
  stopping_ = true;
  woken_.notify_one();
}

void ActorThread::abandon() {
  abandoned_ = true;
  stop();
}

void ActorThread::run() {
  current_actor_thread = this;
  std::string failure;
  try {
    if (rest(start_.stepped ? MonoTime() : after(type_.limit->start_delay()), false)) {
      const auto actor = type_.make();
      do {
        call_handlers(*actor);
      } while (rest(timers_.empty() ? MonoTime::max() : next_timer()->second, true));
      actor->on_stop();
    }
  } catch (...) {
    failure = current_failure();
    print_line("the actor " + start_.path + " failed: " + failure);
  }
  stopping_ = true;
  type_.limit->leave(*this);
  send(external::ActorEnded{start_.id, failure});
}

std::map<std::string, MonoTime>::iterator ActorThread::next_timer() {
  return std::ranges::min_element(timers_, {}, [](const auto& timer) { return timer.second; });
}

MonoTime ActorThread::now() const {
  if (start_.stepped) return MonoTime(step_unix_ms_.load() * 1ms);
  return std::chrono::steady_clock::now();
}

// The minimum ends a step even if a timer sets itself again without a delay.
MonoTime ActorThread::after(Duration delay) const {
  return now() + std::clamp<Duration>(delay, start_.stepped ? 1ms : 0ms, timer_delay_max);
}

bool ActorThread::rest(MonoTime until, bool ends_at_input) {
  type_.limit->leave(*this);
  Lock lock(mutex_);
  while (!stopping_) {
    const Duration left = until - now();
    if (paused_) {
      woken_.wait(lock);
    } else if (left <= 0s || (ends_at_input && (config_ || !messages_.empty()))) {
      break;
    } else if (start_.stepped) {
      paused_ = true;
      const auto left_ms = std::chrono::ceil<std::chrono::milliseconds>(left).count();
      lock.unlock();
      send(external::ActorIdle{start_.id, until == MonoTime::max() ? 0 : uint64_t(left_ms)});
      lock.lock();
    } else {
      woken_.wait_for(lock, std::min<Duration>(left, 1h));
    }
  }
  if (stopping_) return false;
  has_turn_ = false;
  lock.unlock();
  type_.limit->enter(*this);
  lock.lock();
  uint64_t turns = type_.limit->turns();
  while (!woken_.wait_for(lock, starvation_time,
                          [this]() REQUIRES(mutex_) { return has_turn_ || stopping_; })) {
    if (turns == type_.limit->turns())
      throw std::runtime_error(
          "it gets no turn, because the working actors of its type do not return; use timers "
          "instead of loops, or raise the type's `concurrency`");
    turns = type_.limit->turns();
  }
  return !stopping_;
}

void ActorThread::call_handlers(UntypedActor& actor) {
  Lock lock(mutex_);
  const auto config = std::exchange(config_, std::nullopt);
  std::optional<external::ActorMessage> message;
  if (!messages_.empty()) {
    message = std::move(messages_.front());
    messages_.pop_front();
  }
  lock.unlock();
  // One of each sort, so that none can starve the others.
  if (config) {
    config_number_ = config->config_number;
    actor.take_config(config->config);
  }
  if (message && !stopping_) actor.take_message(message->peer, message->body);
  const auto timer = next_timer();
  if (timer == timers_.end() || timer->second > now() || stopping_) return;
  const std::string name = timers_.extract(timer).key();
  actor.on_timer(name);
  if (periods_.contains(name)) actor.set_periodic_timer(name, periods_[name]);
}

void ActorThread::send(const external::FromProgram& message) {
  if (!abandoned_) send_queue_->send(message);
}

UntypedActor::UntypedActor() : thread_(this_actor_thread()) {}

void UntypedActor::set_timer(const std::string& name, Duration delay) {
  thread_.timers_[name] = thread_.after(delay);
  thread_.periods_.erase(name);
}

void UntypedActor::set_periodic_timer(const std::string& name, Duration period) {
  if (period <= 0s) throw std::invalid_argument("the period of a timer must be positive");
  period = std::min(period, timer_delay_max);
  const Duration spread = thread_.start_.stepped ? Duration() : period / 10;
  set_timer(name, period - spread + jitter_up_to(2 * spread));
  thread_.periods_[name] = period;
}

void UntypedActor::cancel_timer(const std::string& name) {
  thread_.timers_.erase(name);
  thread_.periods_.erase(name);
}

bool UntypedActor::sleep_for(Duration delay) {
  return thread_.rest(thread_.after(delay), false);
}

WallTime UntypedActor::now() const {
  if (thread_.start_.stepped) return WallTime(thread_.now().time_since_epoch());
  return std::chrono::system_clock::now();
}

uint64_t UntypedActor::epoch() const {
  return thread_.start_.epoch;
}

const std::string& UntypedActor::path() const {
  return thread_.start_.path;
}

std::string UntypedActor::sibling(std::string_view name) const {
  return path().substr(0, path().rfind('/') + 1).append(name);
}

bool UntypedActor::stopping() const {
  return thread_.stopping_;
}

void UntypedActor::send_report(const schema::Struct& type, const void* value) {
  thread_.send(
      external::ActorReport{thread_.start_.id, thread_.config_number_, bounded_json(type, value)});
}

void UntypedActor::send_message(std::string_view to, const schema::Struct& type,
                                const void* value) {
  if (to.size() > peer_bytes_max) throw std::length_error("the path of an actor is too long");
  thread_.send(
      external::ActorMessage{thread_.start_.id, std::string(to), bounded_json(type, value)});
}

void UntypedActor::decode(std::string_view json, const schema::Struct& type, void* value) {
  read_fields(json, type, value);
}

}  // namespace shoal::sdk
