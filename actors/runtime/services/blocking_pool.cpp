#include "actors/runtime/services/blocking_pool.hpp"

#include <deque>
#include <list>
#include <map>
#include <optional>

#include "actors/runtime/services/cpu.hpp"
#include "actors/runtime/services/thread.hpp"
#include "schema/actor/trace.hpp"
#include "schema/base/check.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {
namespace {

constexpr Duration thread_idle_max = 5s;

// A job, and who has posted it.
struct PostedJob {
  std::function<void()> work;
  OwningActor owner = {};
  TraceContext trace = current_trace();

  void run() {
    const OwnerScope actor(owner);
    const TraceScope traced(trace);
    run_supervised(work);
    work = nullptr;
  }
};

// Decides when a job may start. It has no threads and no lock.
class JobQueues {
 public:
  struct Job {
    BlockingCall call;
    PostedJob posted;
  };
  explicit JobQueues(size_t threads_max) : free_(threads_max) {}

  bool is_full(const std::string& kind) {
    return kinds_[kind].waiting >= blocking_jobs_waiting_max;
  }
  void add(Job job);
  // Returns a job that may start. It counts as running until finished() is called.
  std::optional<Job> start_next();
  void finished(const BlockingCall& call);

 private:
  struct Kind {
    std::deque<Job> ready;
    size_t waiting = 0;  // ready, or behind another job with the same key
    size_t running = 0;
  };
  size_t free_;
  std::map<std::string, Kind> kinds_;
  std::map<std::string, std::deque<Job>> behind_;  // has each key with a ready or running job
};

void JobQueues::add(Job job) {
  Kind& kind = kinds_[job.call.kind];
  ++kind.waiting;
  if (job.call.key.empty()) return kind.ready.push_back(std::move(job));
  const auto [queue, first] = behind_.try_emplace(job.call.key);
  (first ? kind.ready : queue->second).push_back(std::move(job));
}

std::optional<JobQueues::Job> JobQueues::start_next() {
  Kind* chosen = nullptr;
  for (auto& [name, kind] : kinds_)
    if (!kind.ready.empty() && (!chosen || kind.running < chosen->running)) chosen = &kind;
  if (!chosen || 2 * chosen->running >= free_) return std::nullopt;
  Job job = std::move(chosen->ready.front());
  chosen->ready.pop_front();
  --chosen->waiting;
  ++chosen->running;
  --free_;
  return job;
}

void JobQueues::finished(const BlockingCall& call) {
  --kinds_[call.kind].running;
  ++free_;
  const auto queue = behind_.find(call.key);
  if (queue == behind_.end()) return;
  if (queue->second.empty()) return void(behind_.erase(queue));
  Job& next = queue->second.front();
  kinds_[next.call.kind].ready.push_back(std::move(next));
  queue->second.pop_front();
}

class ThreadPool final : public BlockingPool {
 public:
  explicit ThreadPool(size_t threads_max) : queues_(threads_max) {
    Lock lock(mutex_);
    SHOAL_CHECK(add_thread(), "the blocking pool gets its first thread");
  }
  ~ThreadPool() override;
  Status post(BlockingCall call, std::function<void()> job) override;

 private:
  void dispatch() REQUIRES(mutex_);
  bool add_thread() REQUIRES(mutex_);
  void work(std::list<std::thread>::iterator self);

  Mutex mutex_;
  ConditionVariable has_work_, thread_ended_;
  JobQueues queues_ GUARDED_BY(mutex_);
  std::deque<JobQueues::Job> started_ GUARDED_BY(mutex_);  // until a thread takes them
  std::list<std::thread> threads_ GUARDED_BY(mutex_);
  std::thread ended_last_
      GUARDED_BY(mutex_);  // joined by the next thread that ends, or by the destructor
  size_t busy_ GUARDED_BY(mutex_) = 0;
  bool ending_ GUARDED_BY(mutex_) = false;
};

// A thread still runs its thread-local destructors after its function has returned. Those of
// libraries must not overlap with the exit handlers of the process, so every thread is joined.
ThreadPool::~ThreadPool() {
  Lock lock(mutex_);
  ending_ = true;
  has_work_.notify_all();
  thread_ended_.wait(lock, [this]() REQUIRES(mutex_) { return threads_.empty(); });
  lock.unlock();
  ended_last_.join();
}

Status ThreadPool::post(BlockingCall call, std::function<void()> job) {
  Lock lock(mutex_);
  if (queues_.is_full(call.kind))
    return {Code::too_many_requests, "too many calls of the kind " + call.kind + " are waiting"};
  queues_.add({std::move(call), {std::move(job)}});
  dispatch();
  return {};
}

// If no thread can be created, the job waits for one of the others. The last thread never ends.
void ThreadPool::dispatch() {
  while (auto job = queues_.start_next()) {
    started_.push_back(std::move(*job));
    if (busy_ + started_.size() <= threads_.size() || !add_thread()) has_work_.notify_one();
  }
}

bool ThreadPool::add_thread() {
  const auto added = threads_.emplace(threads_.end());
  try {
    *added = std::thread([this, added] { work(added); });
  } catch (const std::system_error&) {
    threads_.erase(added);
    return false;
  }
  return true;
}

void ThreadPool::work(std::list<std::thread>::iterator self) {
  name_this_thread("blocking");
  use_normal_priority();
  Lock lock(mutex_);
  for (;;) {
    has_work_.wait_for(lock, thread_idle_max,
                       [this]() REQUIRES(mutex_) { return ending_ || !started_.empty(); });
    if (started_.empty() && (ending_ || threads_.size() > 1)) break;
    if (started_.empty()) continue;
    auto job = std::move(started_.front());
    started_.pop_front();
    ++busy_;
    lock.unlock();
    name_this_thread(job.call.kind);
    job.posted.run();
    lock.lock();
    --busy_;
    queues_.finished(job.call);
    dispatch();
  }
  std::thread earlier = std::exchange(ended_last_, std::move(*self));
  threads_.erase(self);
  thread_ended_.notify_all();
  lock.unlock();
  if (earlier.joinable()) earlier.join();
}

class GroupQueues final : public GroupedExecutor {
 public:
  GroupQueues(BlockingPool& pool, std::string kind) : pool_(pool), kind_(std::move(kind)) {}
  ~GroupQueues() override {
    Lock lock(mutex_);
    idle_.wait(lock, [this]() REQUIRES(mutex_) { return queues_.empty(); });
  }
  void post(const std::string& group, const std::string& key, std::function<void()> job) override {
    Lock lock(mutex_);
    Key& known = keys_[key];
    if (known.jobs++ == 0) known.queue = queue_of(group);
    known.queue->second.push_back({key, {std::move(job)}});
  }

 private:
  using Queues = std::map<std::string, std::deque<std::pair<std::string, PostedJob>>>;
  struct Key {
    size_t jobs = 0;  // that have not finished
    Queues::iterator queue;
  };

  Queues::iterator queue_of(const std::string& group) REQUIRES(mutex_) {
    const auto [queue, is_new] = queues_.try_emplace(group);
    if (!is_new || schedule(queue)) return queue;
    queues_.erase(queue);
    SHOAL_CHECK(!queues_.empty(), "only the groups of an executor can fill the pool with its kind");
    return queues_.begin();
  }

  bool schedule(Queues::iterator queue) {
    return pool_.post({kind_}, [this, queue] { drain(queue); }).ok();
  }

  void drain(Queues::iterator queue) {
    Lock lock(mutex_);
    while (!queue->second.empty()) {
      auto [key, job] = std::move(queue->second.front());
      queue->second.pop_front();
      lock.unlock();
      job.run();
      lock.lock();
      if (--keys_.at(key).jobs == 0) keys_.erase(key);
      // There may be more groups than threads, so the groups take turns.
      if (!queue->second.empty() && queues_.size() > 1 && schedule(queue)) return;
    }
    queues_.erase(queue);
    idle_.notify_all();
  }

  BlockingPool& pool_;
  const std::string kind_;
  Mutex mutex_;
  ConditionVariable idle_;
  Queues queues_ GUARDED_BY(mutex_);  // by group; each has one job in the pool
  std::map<std::string, Key> keys_ GUARDED_BY(mutex_);
};

class SerialExecutor final : public Executor {
 public:
  SerialExecutor(BlockingPool& pool, std::string kind) : queues_(pool, std::move(kind)) {}
  void post(std::function<void()> job) override { queues_.post("", "", std::move(job)); }

 private:
  GroupQueues queues_;
};

}  // namespace

std::unique_ptr<BlockingPool> make_blocking_pool(size_t threads_max) {
  return std::make_unique<ThreadPool>(threads_max);
}

std::unique_ptr<Executor> make_serial_executor(BlockingPool& pool, std::string kind) {
  return std::make_unique<SerialExecutor>(pool, std::move(kind));
}

std::unique_ptr<GroupedExecutor> make_grouped_executor(BlockingPool& pool, std::string kind) {
  return std::make_unique<GroupQueues>(pool, std::move(kind));
}

}  // namespace shoal
