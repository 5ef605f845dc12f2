#pragma once
// Workers runs blocking jobs on a limited number of threads, which exist only while there is work.
// Thread safe.

#include <condition_variable>
#include <functional>
#include <list>
#include <mutex>
#include <set>
#include <string>

namespace shoal::runtime::cri {

inline constexpr size_t waiting_jobs_max = 4096;

class Workers {
 public:
  explicit Workers(size_t threads_max) : threads_max_(threads_max) {}
  ~Workers();  // waits for all jobs

  // Jobs with the same key run one at a time, in order, unless the key is empty. Returns false and
  // drops the job if too many are waiting or no thread can be created.
  // A job with a low priority waits while a job of another key with a normal one can run.
  enum class Priority : uint8_t { normal, low };
  bool post(std::string key, std::function<void()> job, Priority priority = Priority::normal);

 private:
  struct Job {
    std::string key;
    std::function<void()> run;
    Priority priority;
  };
  std::list<Job>::iterator next_job();
  void work();

  const size_t threads_max_;
  std::mutex mutex_;
  std::condition_variable thread_ended_;
  std::list<Job> waiting_;
  std::set<std::string> running_keys_;
  size_t threads_ = 0;
};

}  // namespace shoal::runtime::cri
