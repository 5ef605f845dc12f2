#pragma once
// Record holds what is known about the actor at one path, across incarnations, from its first start
// until it is forgotten. Registry holds all records of a System. Both are thread safe and call no
// other code while they hold a lock.

#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/runtime/supervision/tree.hpp"
#include "schema/actor/mailbox.hpp"

namespace shoal {

// Controls a running incarnation from outside. stop() and kill() overtake all waiting messages.
class IncarnationHandle {
 public:
  virtual ~IncarnationHandle() = default;
  virtual void stop() = 0;  // lets the current message finish
  virtual void kill() = 0;
  virtual void dismiss() = 0;   // as kill, by its supervisor's plan: no death, and not reported
  virtual void announce() = 0;  // tells the supervisor that the actor has started; called once
};

class Record {
 public:
  Record(std::string path, std::string_view kind, bool supervisor,
         std::shared_ptr<Mailbox> mailbox);

  void starting(std::shared_ptr<IncarnationHandle> incarnation);
  void running(uint64_t generation, WallTime now);
  void ended(const IncarnationHandle* incarnation);
  void degraded(bool degraded);
  void begin(std::string_view message, MonoTime now);
  void finish();
  void crashed(CrashReport report);

  ActorView view(MonoTime now) const;
  std::shared_ptr<IncarnationHandle> incarnation() const;
  const std::shared_ptr<Mailbox>& mailbox() const { return mailbox_; }
  bool supervisor() const { return supervisor_; }

 private:
  const std::string path_;
  const std::string_view kind_;
  const bool supervisor_;
  const std::shared_ptr<Mailbox> mailbox_;

  mutable std::mutex mutex_;
  std::shared_ptr<IncarnationHandle> incarnation_;
  bool up_ = false;
  bool degraded_ = false;
  uint64_t generation_ = 0;
  uint64_t starts_ = 0;
  WallTime started_{};
  uint64_t handled_ = 0;
  uint64_t quarantined_ = 0;
  MonoTime handling_since_{};
  std::string_view handling_;
  std::optional<CrashReport> last_crash_;
};

class Registry {
 public:
  // Returns the record of this path. Creates a new one if there is none or if it belongs to another
  // mailbox.
  std::shared_ptr<Record> record(const std::string& path, std::string_view kind, bool supervisor,
                                 const std::shared_ptr<Mailbox>& mailbox);
  std::shared_ptr<Record> find(const std::string& path) const;
  void forget(const std::string& path);
  std::vector<std::shared_ptr<Record>> all() const;  // sorted by path

 private:
  mutable std::mutex mutex_;
  std::map<std::string, std::shared_ptr<Record>> records_;
};

}  // namespace shoal
