#include "actors/runtime/supervision/run_queue.hpp"

#include <algorithm>
#include <caf/all.hpp>
#include <caf/policy/unprofiled.hpp>
#include <caf/scheduler/coordinator.hpp>
#include <deque>

#include "schema/actor/caller_runs.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {
namespace {

// A job in the queue owns one reference to its actor.
class RunQueue final : public CallerRuns::Queue {
 public:
  explicit RunQueue(caf::actor_system& system) : system_(system) {}

  // Returns true if no other job waits.
  bool add(caf::resumable* job) {
    Lock lock(mutex_);
    jobs_.push_back(job);
    return jobs_.size() == 1;
  }

  caf::resumable* take() {
    Lock lock(mutex_);
    added_.wait(lock, [this]() REQUIRES(mutex_) { return !jobs_.empty(); });
    caf::resumable* job = jobs_.front();
    jobs_.pop_front();
    const bool more = !jobs_.empty();
    lock.unlock();
    if (more) wake_a_thread();  // this thread may have been woken for the next job
    return job;
  }

  void wake_a_thread() override { added_.notify_one(); }

  void run_here(const void* wanted) override {
    Lock lock(mutex_);
    const auto at = std::ranges::find(jobs_, wanted);
    if (at == jobs_.end() || closed_) return;
    caf::resumable* job = *at;
    jobs_.erase(at);
    ++guests_;
    lock.unlock();
    resume(job);
    lock.lock();
    if (--guests_ == 0 && closed_) left_.notify_all();
  }

  // Waits until no other thread uses the system, and returns the remaining jobs.
  std::deque<caf::resumable*> close() {
    Lock lock(mutex_);
    closed_ = true;
    left_.wait(lock, [this]() REQUIRES(mutex_) { return guests_ == 0; });
    return std::exchange(jobs_, {});
  }

 private:
  void resume(caf::resumable* job) {
    caf::scoped_execution_unit unit(&system_);
    if (job->resume(&unit, 1) != caf::resumable::resume_later) return intrusive_ptr_release(job);
    add(job);
    wake_a_thread();
  }

  caf::actor_system& system_;
  Mutex mutex_;
  ConditionVariable added_, left_;
  std::deque<caf::resumable*> jobs_ GUARDED_BY(mutex_);
  size_t guests_ GUARDED_BY(mutex_) = 0;  // threads in run_here()
  bool closed_ GUARDED_BY(mutex_) = false;
};

thread_local const RunQueue* queue_of_this_thread = nullptr;

// CAF prescribes the names of these members.
class RunQueuePolicy : public caf::policy::unprofiled {
 public:
  struct coordinator_data {
    explicit coordinator_data(caf::scheduler::abstract_coordinator* coordinator)
        : queue(std::make_shared<RunQueue>(coordinator->system())) {}
    std::shared_ptr<RunQueue> queue;
  };
  struct worker_data {
    explicit worker_data(caf::scheduler::abstract_coordinator*) {}
  };

  void central_enqueue(auto* coordinator, caf::resumable* job) {
    const auto queue = d(coordinator).queue;  // the job may end the system before this returns
    const bool first = queue->add(job);
    if ((first && queue.get() == queue_of_this_thread) || CallerRuns::defer(queue, job)) return;
    queue->wake_a_thread();
  }
  void internal_enqueue(auto* worker, caf::resumable* job) {
    central_enqueue(worker->parent(), job);
  }
  void external_enqueue(auto* worker, caf::resumable* job) {
    const auto queue = d(worker->parent()).queue;
    queue->add(job);
    queue->wake_a_thread();
  }
  // The thread calls take() next, which wakes another one if necessary.
  void resume_job_later(auto* worker, caf::resumable* job) { queue_of(worker).add(job); }
  caf::resumable* dequeue(auto* worker) {
    queue_of_this_thread = &queue_of(worker);
    return queue_of(worker).take();
  }
  void foreach_resumable(auto*, auto) {}
  void foreach_central_resumable(auto* coordinator, auto visit) {
    for (caf::resumable* job : d(coordinator).queue->close()) visit(job);
  }

 private:
  static RunQueue& queue_of(auto* worker) { return *d(worker->parent()).queue; }
};

}  // namespace

void use_run_queue(caf::actor_system_config& config) {
  config.module_factories.push_back([](caf::actor_system& system) -> caf::actor_system::module* {
    return new caf::scheduler::coordinator<RunQueuePolicy>(system);
  });
}

}  // namespace shoal
