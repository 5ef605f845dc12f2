#include "actors/runtime/tasks/task_group.hpp"

#include <map>
#include <mutex>

namespace shoal {

// Tasks are resumed and destroyed only on the loop, and without the lock.
struct TaskGroup::Members {
  using Map = std::map<uint64_t, Task<>>;

  Task<>::Handle find(uint64_t id) {
    std::lock_guard lock(mutex);
    const auto at = tasks.find(id);
    return at == tasks.end() ? nullptr : at->second.handle_;
  }
  Map::node_type extract(uint64_t id) {
    std::lock_guard lock(mutex);
    return tasks.extract(id);
  }
  Map extract_all() {
    std::lock_guard lock(mutex);
    return std::exchange(tasks, {});
  }

  std::mutex mutex;
  Map tasks;
  uint64_t next_id = 0;
};

TaskGroup::TaskGroup(std::shared_ptr<IoLoop> loop)
    : loop_(std::move(loop)), members_(std::make_shared<Members>()) {}

void TaskGroup::start(Task<> task) {
  std::lock_guard lock(members_->mutex);
  const uint64_t id = members_->next_id++;
  task.handle_.promise().on_end = [this, id] {
    loop_->post([members = members_, id] {
      if (auto ended = members->extract(id)) ended.mapped().await_resume();
    });
  };
  members_->tasks.emplace(id, std::move(task));
  loop_->post([members = members_, id] {
    if (const auto handle = members->find(id)) handle.resume();
  });
}

void TaskGroup::cancel() {
  loop_->call([this] { members_->extract_all(); });
}

bool TaskGroup::empty() const {
  std::lock_guard lock(members_->mutex);
  return members_->tasks.empty();
}

}  // namespace shoal
