#pragma once
// Handlers must not block. Work that may block (files, calls of runtimes and drivers) runs in the
// node's BlockingPool. A task waits for the result with in_pool() (actors/runtime/tasks/waits.hpp).
// The real pool is in actors/runtime/services. In a deterministic System, jobs run one at a time
// between the handlers of actors.

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "schema/actor/context.hpp"
#include "schema/base/status.hpp"

namespace shoal {

struct BlockingCall {
  // Calls that can hang for the same reason have the same kind, for example "image-pull". One kind
  // never gets all threads. Use a few fixed names, not names of objects.
  std::string kind;
  // Jobs with the same key run one at a time and in order, whatever their kinds. May be empty.
  std::string key = {};
};

// Thread safe.
class BlockingPool {
 public:
  virtual ~BlockingPool() = default;
  // Returns too_many_requests, and drops the job, if too many jobs of its kind are waiting. If the
  // job throws an exception, the actor that posted it dies (see current_actor()).
  virtual Status post(BlockingCall call, std::function<void()> job) = 0;
};

inline constexpr Duration blocking_retry = 100ms;

}  // namespace shoal
