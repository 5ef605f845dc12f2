#pragma once
// TaskLimiter limits how many tasks do one kind of work at the same time. Used only on its loop,
// and must outlive the tasks.

#include <list>
#include <map>
#include <set>
#include <string>

#include "actors/runtime/tasks/waits.hpp"

namespace shoal {

inline constexpr size_t tasks_waiting_max = 4096;

class TaskLimiter {
 public:
  // A task that has run for `overdue_after` keeps its key, but no longer counts against the limit,
  // so tasks that hang do not stop the others. Only their timeouts then bound their number.
  TaskLimiter(std::shared_ptr<IoLoop> loop, size_t running_max,
              std::optional<Duration> overdue_after = {})
      : loop_(std::move(loop)), running_max_(running_max), overdue_after_(overdue_after) {}

  // Runs the task as soon as the limit allows it. Tasks with the same key run one at a time, in
  // order, unless the key is empty. A task with a low priority waits while a normal task with
  // another key can run. Returns `unavailable` if too many are waiting. T is a Status or a Result.
  enum class Priority : uint8_t { normal, low };
  template <class T>
  Task<T> run(std::string key, Task<T> task, Priority priority = Priority::normal) {
    if (waiting_.size() >= tasks_waiting_max)
      co_return Status(Code::unavailable, "too many calls are waiting");
    Permit permit(*this, std::move(key), priority);
    co_await permit.granted;
    co_return co_await task;
  }

 private:
  struct Permit {
    Permit(TaskLimiter& limiter, std::string key, Priority priority);
    ~Permit();
    TaskLimiter& limiter;
    const std::string key;
    const Priority priority;
    Completion<bool> granted;
    std::optional<std::list<Permit*>::iterator> place;  // while it waits
    Wait until_overdue;
    bool overdue = false;
  };
  Permit* next() const;
  void grant();
  void stop_counting(Permit& permit);

  const std::shared_ptr<IoLoop> loop_;
  const size_t running_max_;
  const std::optional<Duration> overdue_after_;
  std::list<Permit*> waiting_;
  std::set<std::string> running_keys_;
  size_t running_ = 0;  // without the overdue tasks
};

// OwnerLimiter gives each owner, for example a pod, its own TaskLimiter. Owners share nothing.
class OwnerLimiter {
 public:
  OwnerLimiter(std::shared_ptr<IoLoop> loop, size_t running_max)
      : loop_(std::move(loop)), running_max_(running_max) {}

  template <class T>
  Task<T> run(std::string owner, std::string key, Task<T> task) {
    const std::shared_ptr<TaskLimiter> limiter = limiter_of(owner);
    co_return co_await limiter->run(std::move(key), std::move(task));
  }

 private:
  std::shared_ptr<TaskLimiter> limiter_of(const std::string& owner);

  const std::shared_ptr<IoLoop> loop_;
  const size_t running_max_;
  std::map<std::string, std::shared_ptr<TaskLimiter>> limiters_;  // each task holds a reference
};

}  // namespace shoal
