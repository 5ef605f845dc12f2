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
  bool post(std::string key, std::function<void()> job);

 private:
  struct Job {
    std::string key;
    std::function<void()> run;
  };
  void work();

  const size_t threads_max_;
  std::mutex mutex_;
  std::condition_variable thread_ended_;
  std::list<Job> waiting_;
  std::set<std::string> running_keys_;
  size_t threads_ = 0;
};

}  // namespace shoal::runtime::cri
