#pragma once
// Jobs runs the calls of drivers on other threads, and passes their results back to the thread that
// owns it.

#include <atomic>
#include <memory>
#include <vector>

#include "node/runtime/cri/workers.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::plugins {

inline constexpr size_t job_threads_max = 64;

class Jobs {
 public:
  using Finish = std::function<void()>;

  // After a call of `wake`, the owner must call collect().
  explicit Jobs(std::function<void()> wake);
  ~Jobs() { closed_ = true; }  // cancels all calls, and waits for the jobs

  // Returns false if the job cannot be started now.
  bool start(std::function<Finish()> job);
  // Returns a function that hands in a result from any thread. It may outlive this object.
  const std::function<void(Finish)>& hand_in() const { return hand_in_; }
  void collect();  // runs what the jobs have returned

  // For jobs; blocks. Returns `unavailable` if the call may have had an effect, and `not_found` or
  // `invalid` if it has failed for certain.
  Result<std::string> call(const std::string& socket, const std::string& method,
                           const std::string& request, Duration timeout) const;

 private:
  struct Finished {
    std::mutex mutex;
    std::vector<Finish> all;
  };
  std::shared_ptr<Finished> finished_ = std::make_shared<Finished>();
  std::function<void(Finish)> hand_in_;
  std::atomic<bool> closed_ = false;
  runtime::cri::Workers workers_{job_threads_max};
};

}  // namespace shoal::plugins
