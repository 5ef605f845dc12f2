#pragma once
// Executor: runs the slow work of actors, for example writing the log or applying entries. The real
// implementation is a thread with a name. The simulator runs jobs in its own loop, after a random
// delay. The jobs of one executor run one after the other, in order.

#include <functional>
#include <string>

namespace shoal {

class Executor {
 public:
  virtual ~Executor() = default;
  virtual void post(std::function<void()> job) = 0;
};

// GroupedExecutor runs slow work for several tenants, so that none has to wait for another one.
class GroupedExecutor {
 public:
  virtual ~GroupedExecutor() = default;
  // Jobs of the same group run one at a time and in order. The same holds for jobs with the same
  // key: if an unfinished job has this key, the new job joins that job's group. Thread safe.
  virtual void post(const std::string& group, const std::string& key,
                    std::function<void()> job) = 0;
};

}  // namespace shoal
