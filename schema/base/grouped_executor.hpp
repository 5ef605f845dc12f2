#pragma once
// GroupedExecutor runs slow work for several tenants, so that none has to wait for another one.

#include <functional>
#include <string>

namespace shoal {

class GroupedExecutor {
 public:
  virtual ~GroupedExecutor() = default;
  // The jobs of one group run one at a time and in order. So do the jobs with one key, whatever
  // their groups are: a job joins the group of an unfinished one with its key. Thread safe.
  virtual void post(const std::string& group, const std::string& key,
                    std::function<void()> job) = 0;
};

}  // namespace shoal
