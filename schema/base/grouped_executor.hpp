#pragma once
// GroupedExecutor runs slow work for several tenants, so that none has to wait for another one.

#include <functional>
#include <string>

namespace shoal {

class GroupedExecutor {
 public:
  virtual ~GroupedExecutor() = default;
  // Jobs of the same group run one at a time and in order. The same holds for jobs with the same
  // key: if an unfinished job has this key, the new job joins that job's group. Thread safe.
  virtual void post(const std::string& group, const std::string& key,
                    std::function<void()> job) = 0;
};

}  // namespace shoal
