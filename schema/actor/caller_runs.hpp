#pragma once
// CallerRuns lets a sender run the receiver's handler, so that no other thread has to wake up. The
// threads of the links and of the disk often send one message to Raft and then sleep. With a
// CallerRuns, they run the handler themselves. This applies only to actors of the scheduler
// `consensus` that derive from RunsOnCaller.

#include <memory>
#include <vector>

namespace shoal {

class RunsOnCaller {
 public:
  // True if the next handlers are short, and wait neither for the links nor for the disk.
  virtual bool may_run_on_caller() const { return true; }

 protected:
  ~RunsOnCaller() = default;
};

// While a CallerRuns exists, actors that get a message from this thread are queued, but no thread
// is woken for them. The thread must not block meanwhile. A nested CallerRuns has no effect.
class CallerRuns {
 public:
  // One call of run() runs at most this many batches of messages.
  static constexpr size_t jobs_max = 6;

  // The queue of a scheduler. Thread safe.
  class Queue {
   public:
    virtual ~Queue() = default;
    // Runs `job` on the calling thread, unless another thread has taken it.
    virtual void run_here(const void* job) = 0;
    virtual void wake_a_thread() = 0;
  };

  CallerRuns();
  ~CallerRuns();  // wakes a thread for each actor that is still queued
  CallerRuns(const CallerRuns&) = delete;
  CallerRuns& operator=(const CallerRuns&) = delete;

  // Runs the queued actors, and those that they wake. The caller must not hold a lock.
  void run();

  // A scheduler calls this after it has queued `job`. If it returns false, the scheduler must wake
  // a thread itself.
  static bool defer(const std::shared_ptr<Queue>& queue, const void* job);
  // True inside run().
  static bool is_running();

 private:
  struct Deferred {
    std::shared_ptr<Queue> queue;
    const void* job;
  };
  std::vector<Deferred> deferred_;
  size_t ran_ = 0;
  bool running_ = false;
};

}  // namespace shoal
