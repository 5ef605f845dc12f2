#pragma once
// ActorRecord holds what is known about the actor at one path, across incarnations, from its first
// start until it is forgotten. ActorRegistry holds all records of a System. Both are thread safe.

#include <atomic>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/runtime/supervision/tree.hpp"
#include "schema/actor/mailbox.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {

// Controls a running incarnation from outside. stop() and kill() overtake all waiting messages.
class IncarnationHandle {
 public:
  virtual ~IncarnationHandle() = default;
  virtual void stop() = 0;  // lets the current message finish
  virtual void kill() = 0;
  virtual void dismiss() = 0;  // a planned kill by its supervisor, which does not count as a death
  virtual void wake() = 0;     // makes it check its mailbox
};

class ActorRecord {
 public:
  // A letter that a fault has taken from the mailbox and given back.
  struct Returned {
    std::unique_ptr<Letter> letter;
    uint8_t stage = 0;  // see FaultInterceptor
  };
  enum class End : uint8_t { front, back };

  ActorRecord(uint32_t number, std::string path, std::string_view kind, bool supervisor,
              std::shared_ptr<Mailbox> mailbox);

  void starting(std::shared_ptr<IncarnationHandle> incarnation);
  void running(uint64_t generation, WallTime now);
  void ended(const IncarnationHandle* incarnation);
  void degraded(bool degraded);
  void begin(const Letter& letter, MonoTime now);
  void finish(MonoTime now);
  void add_cpu_time(Duration time) { cpu_ns_.fetch_add(time.count(), std::memory_order_relaxed); }
  void crashed(CrashReport report);
  void died(Recovery recovery);
  void reach(Milestone milestone, MonoTime now);

  // The actor handles returned letters before those in the mailbox. If there is none, the `letter`
  // of the result is null.
  Returned take_returned();
  void give_back(Returned letter, End end);
  void close();  // drops all letters
  size_t waiting() const;
  // The actor takes no letter until each pause() has had its unpause(), and while it is suspended.
  void pause() { update_mailbox(1, std::nullopt); }
  void unpause() { update_mailbox(-1, std::nullopt); }
  void suspend(bool suspended) { update_mailbox(0, suspended); }

  // Returns an id for the letter that is unique in the System. Letters that its handler sends carry
  // this id as their `cause`, which identifies their sender.
  uint64_t message_id(uint64_t letter_id) const;

  ActorView view(MonoTime now) const;
  std::shared_ptr<IncarnationHandle> incarnation() const;
  const std::shared_ptr<Mailbox>& mailbox() const { return mailbox_; }
  bool supervisor() const { return supervisor_; }
  const std::string& path() const { return path_; }
  uint32_t number() const { return number_; }

 private:
  void update_mailbox(int pauses, std::optional<bool> suspended);

  const uint32_t number_;
  const std::string path_;
  const std::string_view kind_;
  const bool supervisor_;
  const std::shared_ptr<Mailbox> mailbox_;

  mutable Mutex mutex_;
  std::shared_ptr<IncarnationHandle> incarnation_ GUARDED_BY(mutex_);
  bool up_ GUARDED_BY(mutex_) = false;
  bool degraded_ GUARDED_BY(mutex_) = false;
  uint64_t generation_ GUARDED_BY(mutex_) = 0;
  uint64_t starts_ GUARDED_BY(mutex_) = 0;
  WallTime started_ GUARDED_BY(mutex_){};
  uint64_t handled_ GUARDED_BY(mutex_) = 0;
  uint64_t quarantined_ GUARDED_BY(mutex_) = 0;
  MonoTime handling_since_ GUARDED_BY(mutex_){};
  std::string_view handling_ GUARDED_BY(mutex_);
  std::optional<CrashReport> last_crash_ GUARDED_BY(mutex_);
  Duration handler_time_ GUARDED_BY(mutex_){}, wait_time_ GUARDED_BY(mutex_){};
  std::atomic<int64_t> cpu_ns_{0};
  std::optional<Recovery> recovery_ GUARDED_BY(mutex_);
  std::optional<MonoTime> started_at_ GUARDED_BY(mutex_), working_at_ GUARDED_BY(mutex_);
  std::list<Returned> returned_ GUARDED_BY(mutex_);
  std::atomic<bool> has_returned_{false};

  Mutex pause_mutex_;  // held while the mailbox is told, so that it gets the changes in order
  int pauses_ GUARDED_BY(pause_mutex_) = 0;
  bool suspended_ GUARDED_BY(pause_mutex_) = false;
};

class ActorRegistry {
 public:
  // Returns the record of this path. Creates a new one if there is none or if it belongs to another
  // mailbox.
  std::shared_ptr<ActorRecord> record(const std::string& path, std::string_view kind,
                                      bool supervisor, const std::shared_ptr<Mailbox>& mailbox);
  std::shared_ptr<ActorRecord> find(const std::string& path) const;
  void forget(const std::string& path);
  // Sorted by path. Unless `under` is empty, it returns only that path and those below it.
  std::vector<std::shared_ptr<ActorRecord>> all(const std::string& under = "") const;
  // Returns the path of the actor whose handler has sent the letter. It is empty if another thread
  // has sent it, or if that actor is gone.
  std::string sender_of(const Letter& letter) const;

 private:
  mutable Mutex mutex_;
  std::map<std::string, std::shared_ptr<ActorRecord>> records_ GUARDED_BY(mutex_);
  std::unordered_map<uint32_t, const ActorRecord*> by_number_ GUARDED_BY(mutex_);
  uint32_t last_number_ GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal
