#pragma once
// WritePermits limits the status writes of all simulated nodes of a process together. Thousands of
// agents would otherwise overflow the queue of the proposer, and then use all CPU time to plan
// writes that it refuses. Thread safe; must be owned by a shared_ptr.

#include <deque>
#include <functional>
#include <memory>
#include <mutex>

namespace shoal::agent {

class WritePermits : public std::enable_shared_from_this<WritePermits> {
 public:
  using Permit = std::shared_ptr<void>;  // returned when its last copy is destroyed

  explicit WritePermits(size_t permits) : free_(permits) {}
  // Returns a permit if one is free. Otherwise returns null, and calls `later` with one, in the
  // order of the requests and on any thread. An agent may have only one request waiting.
  Permit take(std::function<void(Permit)> later);

 private:
  Permit issue();
  void give_back();

  std::mutex mutex_;
  size_t free_;
  std::deque<std::function<void(Permit)>> waiting_;
  bool granting_ = false;  // avoids recursion when a receiver returns its permit at once
};

}  // namespace shoal::agent
