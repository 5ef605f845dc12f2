#pragma once
// ActorThread runs one long-lived actor. Its public functions are for the session, and do not wait.
// The thread keeps this object alive, so that nobody has to wait for a handler that blocks.

#include <atomic>
#include <deque>
#include <map>
#include <optional>

#include "schema/base/mutex.hpp"
#include "tools/sdk/cpp/runtime/run.hpp"
#include "tools/sdk/cpp/runtime/send_queue.hpp"

namespace shoal::sdk {

// Lets a bounded number of actors work at once, in the order of their arrival, and never two with
// the same path. Thread safe. It wakes actors, so they must not hold their own lock when they call.
class ConcurrencyLimit {
 public:
  explicit ConcurrencyLimit(size_t count) : count_(count) {}
  // A single actor starts at once. Each further one widens the period over which starts are spread.
  Duration start_delay();
  void enter(ActorThread& actor);
  void leave(ActorThread& actor);
  uint64_t turns() const { return turns_; }  // that have begun

 private:
  void admit() REQUIRES(mutex_);

  const size_t count_;
  Mutex mutex_;
  std::deque<ActorThread*> working_ GUARDED_BY(mutex_), waiting_ GUARDED_BY(mutex_);
  std::atomic<uint64_t> turns_ = 0;
  MonoTime starts_end_ GUARDED_BY(mutex_){};
};

class ActorThread {
 public:
  static constexpr size_t messages_max = 1000;        // further ones are lost
  static constexpr size_t json_bytes_max = 64 << 10;  // of a report or message, as in shoald

  // Throws std::system_error if no thread can be started.
  static std::shared_ptr<ActorThread> start(const ActorType& type, external::StartActor start,
                                            std::shared_ptr<SendQueue> send_queue);
  ActorThread(ActorType type, external::StartActor start, std::shared_ptr<SendQueue> send_queue);

  void configure(external::ConfigureActor config);  // replaces one that is still waiting
  void deliver(external::ActorMessage message);
  void step(int64_t now_unix_ms);
  void stop();
  void abandon();  // stops the actor, and drops all that it still sends

 private:
  friend class UntypedActor;
  friend class ConcurrencyLimit;
  void run();
  // Lets other actors work until that time, and then waits for this one's turn. Returns false if
  // the actor should stop.
  bool rest(MonoTime until, bool ends_at_input);
  void call_handlers(UntypedActor& actor);
  MonoTime now() const;
  MonoTime after(Duration delay) const;
  std::map<std::string, MonoTime>::iterator next_timer();
  void send(const external::FromProgram& message);

  const ActorType type_;
  const external::StartActor start_;
  const std::shared_ptr<SendQueue> send_queue_;
  std::atomic<bool> stopping_ = false, abandoned_ = false;
  std::atomic<int64_t> step_unix_ms_ = 0;

  Mutex mutex_;
  ConditionVariable woken_;
  std::optional<external::ConfigureActor> config_ GUARDED_BY(mutex_);
  std::deque<external::ActorMessage> messages_ GUARDED_BY(mutex_);
  bool has_turn_ GUARDED_BY(mutex_) = false;
  bool paused_ GUARDED_BY(mutex_) = start_.stepped;

  // Only the actor's thread uses these.
  uint64_t config_number_ = 0;
  std::map<std::string, MonoTime> timers_;
  std::map<std::string, Duration> periods_;
};

}  // namespace shoal::sdk
