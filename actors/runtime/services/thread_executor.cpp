#include "actors/runtime/services/thread_executor.hpp"

#include <sys/resource.h>
#include <unistd.h>

#include <deque>
#include <optional>

#include "actors/runtime/services/service.hpp"
#include "actors/runtime/services/thread.hpp"
#include "schema/base/log/line_writer.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/mutex.hpp"

namespace shoal {
namespace {

struct ExecutorMetrics {
  ExecutorMetrics(metrics::Registry& r, const std::string& name)
      : waiting(r.gauges("shoal_executor_queue_depth", "Jobs in the queue of a background thread",
                         {"executor"})
                    .with({name})),
        waited(r.histograms("shoal_executor_queue_duration_seconds",
                            "Time that jobs waited for a background thread", {"executor"},
                            metrics::queue_seconds)
                   .with({name})),
        run(r.histograms("shoal_executor_work_duration_seconds",
                         "Time that jobs ran on a background thread", {"executor"},
                         metrics::queue_seconds)
                .with({name})) {}
  void ran(MonoTime posted, MonoTime began, MonoTime ended) {
    waiting.add(-1);
    waited.observe(began - posted);
    run.observe(ended - began);
  }

  metrics::Gauge& waiting;
  metrics::Histogram& waited;
  metrics::Histogram& run;
};

class OwnThreadExecutor final : public ThreadExecutor {
 public:
  OwnThreadExecutor(std::string name, ThreadOptions options)
      : name_(std::move(name)), options_(options) {
    if (options.metrics && options.clock) metrics_.emplace(*options.metrics, name_);
    Lock lock(mutex_);
    thread_ = Thread(name_, [this] { run(); });
  }
  ~OwnThreadExecutor() override;
  void post(std::function<void()> job) override;
  ActorSpec actor(std::string id) override;

 private:
  struct Job {
    std::function<void()> run;
    MonoTime posted;
    Reentry poster;
  };
  // For the actor, which may be restarted after the executor has ended.
  struct Handle {
    OwnThreadExecutor* executor GUARDED_BY(mutex);
    Mutex mutex = {};
  };
  void adopt();
  MonoTime now() const { return metrics_ ? options_.clock->mono() : MonoTime(); }
  void run();
  void run_job(Job& job);
  bool start_successor() REQUIRES(mutex_);

  const std::string name_;
  const ThreadOptions options_;
  const std::shared_ptr<Handle> handle_{new Handle{this}};
  std::optional<ExecutorMetrics> metrics_;
  Mutex mutex_;
  ConditionVariable wake_;
  std::deque<Job> jobs_ GUARDED_BY(mutex_);
  std::optional<OwningActor> next_owner_
      GUARDED_BY(mutex_);  // set while the thread has to be replaced
  bool stopping_ GUARDED_BY(mutex_) = false;
  Thread thread_ GUARDED_BY(mutex_), predecessor_ GUARDED_BY(mutex_);
};

OwnThreadExecutor::~OwnThreadExecutor() {
  {
    const Lock handle_lock(handle_->mutex);  // in the order in which the actor takes them
    const Lock lock(mutex_);
    handle_->executor = nullptr;
    stopping_ = true;
    next_owner_.reset();
  }
  wake_.notify_one();
  thread_.join();
}

void OwnThreadExecutor::post(std::function<void()> job) {
  {
    Lock lock(mutex_);
    jobs_.push_back({std::move(job), now(), current_actor()});
    if (metrics_) metrics_->waiting.add(1);
  }
  wake_.notify_one();
}

ActorSpec OwnThreadExecutor::actor(std::string id) {
  const auto open = [handle = handle_](Context&) -> Result<std::unique_ptr<Service>> {
    Lock lock(handle->mutex);
    if (handle->executor) handle->executor->adopt();
    return std::make_unique<Service>();
  };
  return service(std::move(id), "ThreadExecutor", open);
}

void OwnThreadExecutor::adopt() {
  Lock lock(mutex_);
  next_owner_.emplace();
  wake_.notify_one();
}

void OwnThreadExecutor::run() {
  // On Linux, a thread id sets the nice level of this thread only. A failure is harmless.
  if (options_.nice > 0)
    (void)::setpriority(PRIO_PROCESS, static_cast<id_t>(::gettid()), options_.nice);
  Lock lock(mutex_);
  predecessor_.join();  // it has released the lock for the last time
  while (true) {
    wake_.wait(lock,
               [this]() REQUIRES(mutex_) { return stopping_ || next_owner_ || !jobs_.empty(); });
    if (next_owner_ && start_successor()) return;
    if (jobs_.empty() && stopping_) return;
    if (jobs_.empty()) continue;
    auto job = std::move(jobs_.front());
    jobs_.pop_front();
    lock.unlock();
    run_job(job);
    lock.lock();
  }
}

void OwnThreadExecutor::run_job(Job& job) {
  const auto began = now();
  if (!run_supervised(job.run)) {
    if (options_.exceptions_are_fatal) std::abort();
    job.poster.fail("a job has failed on the thread " + name_);
  }
  job.run = nullptr;
  if (metrics_) metrics_->ran(job.posted, began, now());
}

// If no thread can be created, the actor fails, and this thread continues. This holds the lock and
// must not log, because the log posts to an executor.
bool OwnThreadExecutor::start_successor() {
  const OwningActor owner = *std::exchange(next_owner_, std::nullopt);
  const OwnerScope scope(owner);
  try {
    predecessor_ = std::exchange(thread_, Thread(name_, [this] { run(); }));
    return true;
  } catch (const std::exception& error) {
    owner.reentry.fail(std::string("cannot start a thread: ") + error.what());
    return false;
  }
}

}  // namespace

std::unique_ptr<ThreadExecutor> make_thread_executor(std::string name, ThreadOptions options) {
  return std::make_unique<OwnThreadExecutor>(std::move(name), options);
}

ThreadExecutor& log_thread() {
  static ThreadExecutor* const thread = [] {
    ThreadExecutor* started = make_thread_executor("shoal-logging").release();
    stderr_writer().write_on(*started);
    return started;
  }();
  return *thread;
}

}  // namespace shoal
