#pragma once
// An Injection is one fault of an actor or of its messages (docs/reference/faults.md).
// System::inject() creates it. It names its target by path, so it outlasts restarts of the actor.
// It ends by itself at its deadline. Thread safe.

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "actors/runtime/supervision/actor_record.hpp"
#include "schema/actor/timers.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/random.hpp"

namespace shoal {

// A message passes the faults of its receiver in this order.
enum class Effect : uint8_t { kill, crash, spin, drop, delay, suspend, slow, duplicate };

// Says what happens to a dropped message.
enum class Loss : uint8_t {
  silent,  // it is destroyed at once
  // A request. It is destroyed at the end of the fault, because that answers its Reply with
  // `unavailable`. Until then, the sender hears nothing, as on a network.
  unanswered,
  merged,       // a notification: the newest one of each receiver is delivered at the end
  redelivered,  // the sender relies on the mailbox: all are delivered at the end, in order
};

// If a fault holds more messages, it releases the oldest one early.
inline constexpr size_t held_letters_max = 4096;
inline constexpr size_t seen_types_max = 16;

struct Trigger {
  MonoTime at;
  std::string actor;
  std::string message;  // its type; empty if the fault did not wait for a message or a write
};

struct InjectionSpec {
  std::string name;  // appears in the reason of a death
  Effect effect = Effect::kill;
  std::string path;
  bool below = false;  // the targets are the actors below `path`

  // The *moment* that the fault waits for: a type of message, or the n-th write. Set at most one.
  // Only kill, crash and spin can wait for a write.
  std::string handling = {};
  uint32_t before_write = 0;

  // For drop, delay and duplicate.
  std::string message = {};
  uint32_t percent = 100;
  Loss loss = Loss::redelivered;

  Duration delay{};  // for delay and slow
  MonoTime ends{};   // by System::true_clock()

  // For kill, crash and spin: called once, just before the effect, usually in the actor. For a
  // crash, this function is the effect.
  std::function<void(const Trigger&)> on_trigger = {};
};

struct InjectionReport {
  std::optional<Trigger> trigger;
  uint64_t affected = 0;     // messages that were dropped, delayed, slowed or duplicated
  uint64_t redelivered = 0;  // dropped ones that were delivered after all
  uint64_t waiting = 0;      // messages that waited for suspended actors at the end, or wait now
  uint64_t writes = 0;       // counted for `before_write`
  Duration spun{};
  uint64_t deaths = 0;               // of the killed actor and its descendants
  std::optional<Recovery> recovery;  // of the killed actor
  uint64_t generation = 0;           // of its next incarnation
  std::set<std::string_view> seen;   // types of the messages that have reached the targets
};

class Injections;

class Injection : public std::enable_shared_from_this<Injection> {
 public:
  Injection(InjectionSpec spec, Injections& owner, Seed seed);

  InjectionReport report() const;
  // Undoes the fault. Further calls do nothing, also after the end of the System.
  void end();
  // For a kill without a moment: tries again if the actor was not running so far.
  void retry_kill();

 private:
  friend class Injections;
  friend class FaultInterceptor;
  using LetterPtr = std::unique_ptr<Letter>;
  struct Held {
    std::shared_ptr<ActorRecord> receiver;
    LetterPtr letter;
    MonoTime due;
  };

  void begin();
  bool targets(const ActorRecord& record) const;
  bool has_moment() const { return !spec_.handling.empty() || spec_.before_write != 0; }
  // For a fault that happens only once: these return true if it must trigger now.
  bool strikes_at(const ActorRecord& record, std::string_view message);
  bool strikes_before_write(const ActorRecord& record, std::string_view message);
  // Takes the letter if it must not be handled now.
  void intercept(const std::shared_ptr<ActorRecord>& record, LetterPtr& letter);
  void duplicate(ActorRecord& record, LetterPtr& letter);
  void spin(const std::shared_ptr<ActorRecord>& record);
  void release_due();
  void resume(const std::shared_ptr<ActorRecord>& record);
  void reach(const std::string& path, Milestone milestone, uint64_t generation, MonoTime now);

  // These need the lock.
  bool is_due(const ActorRecord& record, std::string_view message) REQUIRES(mutex_);
  bool chooses(const Letter& letter) REQUIRES(mutex_);
  bool would_overtake(const std::shared_ptr<ActorRecord>& record, const Letter& letter) const
      REQUIRES(mutex_);
  void hold(const std::shared_ptr<ActorRecord>& record, LetterPtr& letter, std::deque<Held>& lost)
      REQUIRES(mutex_);
  void let_go_oldest(std::deque<Held>& lost) REQUIRES(mutex_);
  void pause(const std::shared_ptr<ActorRecord>& record) REQUIRES(mutex_);
  TimerId call_at(MonoTime at, std::function<void(Injection&)> action);
  void measure(InjectionReport& report) const REQUIRES(mutex_);

  const InjectionSpec spec_;
  Injections& owner_;  // may be used only until the fault has ended
  const Clock& clock_;
  std::atomic<bool> ended_{false};

  mutable Mutex mutex_;
  Random random_ GUARDED_BY(mutex_);
  InjectionReport report_ GUARDED_BY(mutex_);
  std::deque<Held> held_ GUARDED_BY(mutex_);
  std::set<std::shared_ptr<ActorRecord>> paused_ GUARDED_BY(mutex_);
  TimerId deadline_ GUARDED_BY(mutex_){};
};

}  // namespace shoal
