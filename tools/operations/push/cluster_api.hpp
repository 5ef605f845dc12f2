#pragma once
// ClusterApi gives `shoal push` and `shoal deploy` the API, a clock and progress output. Tests
// replace it. All functions block.

#include <functional>
#include <string>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::push {

// A connection that has failed is Code::unavailable.
struct ClusterApi {
  using Answer = Result<std::string>;
  std::function<Answer(const std::string& method, const std::string& url, const std::string& body)>
      send;
  std::function<Answer(const std::string& path, const std::string& body, bool dry_run)> apply;
  std::function<void(const std::string& line)> say;
  std::function<void(Duration)> pause;
  const Clock* clock = nullptr;
};

// Returns an API that repeats requests for up to 30 seconds while the cluster is unavailable, but
// only after it has answered once. A node may fail, and the API address may move.
ClusterApi with_retries(ClusterApi api);

}  // namespace shoal::push
