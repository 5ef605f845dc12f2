#include "tools/sdk/cpp/runtime/actor_thread.hpp"

#include <algorithm>
#include <stdexcept>
#include <thread>
#include <utility>

#include "actors/controllers/sdk/call.hpp"
#include "actors/controllers/sdk/set_fields.hpp"

namespace shoal::sdk {
namespace {

constexpr size_t peer_bytes_max = 1024;  // shoald ends the session at a longer path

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

std::shared_ptr<ActorThread> ActorThread::start(MakeActor make, external::StartActor start,
                                                std::shared_ptr<SendQueue> send_queue) {
  auto made = std::make_shared<ActorThread>(std::move(start), std::move(send_queue));
  std::thread([made, make] { made->run(make); }).detach();
  return made;
}

ActorThread::ActorThread(external::StartActor start, std::shared_ptr<SendQueue> send_queue)
    : start_(std::move(start)),
      send_queue_(std::move(send_queue)),
      config_(external::ConfigureActor{start_.id, start_.config, start_.config_number}) {}

void ActorThread::configure(external::ConfigureActor config) {
  const std::lock_guard lock(mutex_);
  config_ = std::move(config);
  woken_.notify_one();
}

void ActorThread::deliver(external::ActorMessage message) {
  const std::lock_guard lock(mutex_);
  if (messages_.size() < messages_max) messages_.push_back(std::move(message));
  woken_.notify_one();
}

void ActorThread::stop() {
  const std::lock_guard lock(mutex_);
  stopping_ = true;
  woken_.notify_one();
}

void ActorThread::abandon() {
  abandoned_ = true;
  stop();
}

void ActorThread::run(MakeActor make) {
  current_actor_thread = this;
  std::string failure;
  try {
    const auto actor = make();
    bool configured = false;
    while (step(*actor)) configured = true;
    if (configured) actor->on_stop();
  } catch (...) {
    failure = current_failure();
    print_line("the actor " + start_.path + " failed: " + failure);
  }
  stopping_ = true;
  send(external::ActorEnded{start_.id, failure});
}

std::map<std::string, MonoTime>::iterator ActorThread::next_timer() {
  return std::ranges::min_element(timers_, {}, [](const auto& timer) { return timer.second; });
}

bool ActorThread::step(UntypedActor& actor) {
  std::unique_lock lock(mutex_);
  const auto has_work = [this] { return stopping_ || config_ || !messages_.empty(); };
  if (timers_.empty())
    woken_.wait(lock, has_work);
  else
    woken_.wait_until(lock, next_timer()->second, has_work);
  const auto config = std::exchange(config_, std::nullopt);
  std::optional<external::ActorMessage> message;
  if (!messages_.empty()) {
    message = std::move(messages_.front());
    messages_.pop_front();
  }
  lock.unlock();
  if (stopping_) return false;
  // One of each sort, so that none can starve the others.
  if (config) {
    config_number_ = config->config_number;
    actor.take_config(config->config);
  }
  if (message && !stopping_) actor.take_message(message->peer, message->body);
  const auto timer = next_timer();
  if (timer != timers_.end() && timer->second <= std::chrono::steady_clock::now() && !stopping_)
    actor.on_timer(timers_.extract(timer).key());
  return true;
}

void ActorThread::send(const external::FromProgram& message) {
  if (!abandoned_) send_queue_->send(message);
}

UntypedActor::UntypedActor() : thread_(this_actor_thread()) {}

void UntypedActor::set_timer(const std::string& name, Duration delay) {
  const Duration longest = std::chrono::years(100);  // the sum must not overflow
  thread_.timers_[name] = std::chrono::steady_clock::now() + std::min(delay, longest);
}

void UntypedActor::cancel_timer(const std::string& name) {
  thread_.timers_.erase(name);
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
