#pragma once
// Executor: runs the slow work of actors, for example writing the log or applying entries. The real
// implementation is a thread with a name. The simulator runs jobs in its own loop, after a random
// delay. The jobs of one executor run one after the other, in order.

#include <functional>

namespace shoal {

class Executor {
 public:
  virtual ~Executor() = default;
  virtual void post(std::function<void()> job) = 0;
};

}  // namespace shoal
