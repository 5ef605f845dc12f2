#pragma once
// TaskGroup owns tasks that nobody awaits. An exception in one of them ends the actor that the loop
// belongs to. Thread safe.

#include <future>
#include <memory>

#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/tasks/task.hpp"

namespace shoal {

class TaskGroup {
 public:
  explicit TaskGroup(std::shared_ptr<IoLoop> loop);
  ~TaskGroup() { cancel(); }
  TaskGroup(const TaskGroup&) = delete;

  // Tasks begin on the loop in the order of these calls, and never within the call.
  void start(Task<> task);
  // Calls `then` with the result on the loop, unless the task is cancelled.
  template <class T, class Then>
  void start(Task<T> task, Then then) {
    start(pass_on(std::move(task), std::move(then)));
  }
  // Destroys all tasks on the loop, and waits for that. A task of this group must not call it.
  void cancel();
  bool empty() const;

 private:
  template <class T, class Then>
  static Task<> pass_on(Task<T> task, Then then) {
    T result = co_await task;
    then(std::move(result));
  }

  struct Members;
  const std::shared_ptr<IoLoop> loop_;
  const std::shared_ptr<Members> members_;
};

// For tests and tools: runs the task that `make(loop)` returns on a loop of its own, and blocks.
template <class Make>
auto run_to_end(const Make& make) {
  const auto loop = std::make_shared<IoLoop>();
  loop->run_in_thread("shoal-task");
  std::promise<decltype(make(loop).await_resume())> result;
  TaskGroup group(loop);
  group.start(make(loop), [&result](auto value) { result.set_value(std::move(value)); });
  auto value = result.get_future().get();
  loop->stop();
  return value;
}

}  // namespace shoal
