#include "actors/runtime/tasks/task_group.hpp"

#include <map>

#include "schema/base/mutex.hpp"

namespace shoal {

// Tasks are resumed and destroyed only on the loop, and without the lock.
struct TaskGroup::Members {
  using Map = std::map<uint64_t, Task<>>;

  Task<>::Handle find(uint64_t id) {
    Lock lock(mutex);
    const auto at = tasks.find(id);
    return at == tasks.end() ? nullptr : at->second.handle_;
  }
  Map::node_type extract(uint64_t id) {
    Lock lock(mutex);
    return tasks.extract(id);
  }
  Map extract_all() {
    Lock lock(mutex);
    return std::exchange(tasks, {});
  }

  Mutex mutex;
  Map tasks GUARDED_BY(mutex);
  uint64_t next_id GUARDED_BY(mutex) = 0;
};

TaskGroup::TaskGroup(std::shared_ptr<IoLoop> loop)
    : loop_(std::move(loop)), members_(std::make_shared<Members>()) {}

void TaskGroup::start(Task<> task) {
  Lock lock(members_->mutex);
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
  Lock lock(members_->mutex);
  return members_->tasks.empty();
}

}  // namespace shoal
