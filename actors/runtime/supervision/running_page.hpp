#pragma once
// RunningPage is where worker threads note what they are doing, so that the responsible actor is
// known after a segmentation fault or when a handler never returns. On a node it is memory shared
// with shoal-guard; tests have none. The thread that handles a message calls it before and after,
// so it must not lock or allocate.

#include <cstdint>
#include <string_view>

namespace shoal {

class RunningPage {
 public:
  virtual ~RunningPage() = default;
  virtual void begin(std::string_view actor_path, uint64_t message_id) = 0;
  virtual void end() = 0;
};

}  // namespace shoal
