#pragma once
// WorkQueue divides the time of one thread among users. Each user's jobs run in order. The next job
// comes from the user who has been charged least for CPU time and bytes (start-time fair queuing).
// A user who has been idle therefore waits for about one job, however many jobs others have queued.
// Not thread safe. Pure.

#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>

#include "schema/base/time.hpp"

namespace shoal::fairness {

// Bytes cause work on other threads: encryption, replication, the disk.
inline constexpr Duration cost_per_byte = 5ns;

class WorkQueue {
 public:
  using Job = std::function<size_t()>;  // returns the number of bytes that it has produced

  size_t size() const { return size_; }
  void push(const std::string& user, Job job);
  // Runs the next job, which may call push(), and charges its user for the time that passes on
  // `clock`. There must be a job.
  void run_next(const Clock& clock);

 private:
  struct User {
    std::deque<Job> jobs;
    Duration charged{};  // on the scale of virtual_time_
  };
  std::map<std::string, User> users_;  // an idle user stays until the others have caught up
  std::set<std::pair<Duration, std::string>> order_;
  Duration virtual_time_{};  // `charged` of the user whose job started last
  size_t size_ = 0;
};

}  // namespace shoal::fairness
