#pragma once
// The threads of a program that run reconciles. A reconcile blocks its thread while it reads, so
// threads are started as they are needed. Thread safe.

#include <deque>
#include <future>
#include <map>

#include "actors/controllers/sdk/untyped_context.hpp"
#include "schema/base/mutex.hpp"
#include "tools/sdk/cpp/runtime/send_queue.hpp"

namespace shoal::sdk {

// One period in which the program is the active process. Reconciles read and answer through it.
class ActivePeriod {
 public:
  explicit ActivePeriod(std::shared_ptr<SendQueue> send_queue)
      : send_queue_(std::move(send_queue)) {}

  // Waits for the answer, or for the end of the period.
  external::Objects read(const external::Read& read);
  void answer(external::Objects objects);
  void decide(const external::Decision& decision);
  void end();
  bool ended();

 private:
  const std::shared_ptr<SendQueue> send_queue_;
  Mutex mutex_;
  std::map<uint64_t, std::promise<external::Objects>> reads_
      GUARDED_BY(mutex_);  // by the id of the reconcile
  bool ended_ GUARDED_BY(mutex_) = false;
};

class ReconcilePool : public std::enable_shared_from_this<ReconcilePool> {
 public:
  // shoald opens at most 64 reconciles; the other threads allow for reconciles that hang.
  static constexpr size_t threads_max = 256;
  // shoald retries an object whose reconcile does not answer. After this time, the retry fails at
  // once, so that one object cannot occupy all threads.
  static constexpr Duration stuck_after = std::chrono::seconds(5);

  explicit ReconcilePool(Controller controller) : controller_(std::move(controller)) {}
  // Returns why the reconcile cannot be run, or an empty string.
  std::string add(external::Reconcile reconcile, std::shared_ptr<ActivePeriod> period);
  void close();  // idle threads end

 private:
  struct Job {
    external::Reconcile reconcile;
    std::shared_ptr<ActivePeriod> period;
  };
  void work();
  void run(const Job& job) const;

  const Controller controller_;
  Mutex mutex_;
  ConditionVariable woken_;
  std::deque<Job> jobs_ GUARDED_BY(mutex_);
  std::multimap<uint64_t, MonoTime> running_
      GUARDED_BY(mutex_);  // since when; the seed identifies the object
  size_t threads_ GUARDED_BY(mutex_) = 0;
  bool closed_ GUARDED_BY(mutex_) = false;
};

}  // namespace shoal::sdk
