#pragma once
// Progress reports and waiting, for the long operations of this folder.

#include <functional>
#include <thread>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "tools/client/poll.hpp"

namespace shoal::install {

// Shows one line of progress. It may be called on several threads at once.
using ProgressCallback = std::function<void(const std::string& line)>;

// Repeats `attempt` while its error is `unavailable`, and returns its last result.
inline Status retry(Duration timeout, const std::function<Status()>& attempt) {
  Status status;
  client::poll_until(timeout, 200ms, [&] {
    status = attempt();
    return status.code() != Code::unavailable;
  });
  return status;
}

}  // namespace shoal::install
