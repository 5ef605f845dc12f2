#pragma once
// Progress reports and waiting, for the long operations of this folder.

#include <functional>
#include <thread>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::install {

// Shows one line of progress. It may be called on several threads at once.
using ProgressCallback = std::function<void(const std::string& line)>;

// Repeats `attempt` while its error is `unavailable`, and returns its last result.
inline Status retry(Duration timeout, const std::function<Status()>& attempt) {
  const MonoTime deadline = system_clock().mono() + timeout;
  for (;;) {
    const Status status = attempt();
    if (status.code() != Code::unavailable || system_clock().mono() > deadline) return status;
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  }
}

}  // namespace shoal::install
