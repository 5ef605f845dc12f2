#pragma once
// ChildOutput owns the thread that reads the output of a child's processes and notices when they
// exit. The output goes through a named pipe, which keeps it while shoald restarts. Thread safe.
// Not for other modules.

#include "actors/runtime/services/thread.hpp"
#include "node/network/child/processes.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/rate_limiter.hpp"

namespace shoal::network {

class ChildOutput {
 public:
  // `spec` must outlive the result.
  static Result<std::unique_ptr<ChildOutput>> open(const ChildSpec& spec, const std::string& path);
  ChildOutput(const ChildSpec& spec, std::string path) : spec_(spec), path_(std::move(path)) {}
  ~ChildOutput();

  Fd open_pipe() const;
  // Calls ChildSpec::on_exit when this process ends, unless the descriptor is closed before.
  void watch(const Fd& pidfd);
  // Returns the last part of the output that was to be logged since the previous call.
  std::string take_recent();

 private:
  void run();
  void read_lines();
  void log_line(std::string_view line) REQUIRES(mutex_);

  const ChildSpec& spec_;
  const std::string path_;
  Fd pipe_, events_, stop_;
  Mutex mutex_;
  std::string unfinished_ GUARDED_BY(mutex_), recent_ GUARDED_BY(mutex_);
  RateLimiter logged_lines_ GUARDED_BY(mutex_);
  Thread thread_;
};

}  // namespace shoal::network
