#pragma once
// The scheduling policy for CAF: all threads of a scheduler take actors from one queue. Unlike
// CAF's own policy of this kind, it wakes a thread only if one is needed, and after it has released
// the lock.

#include <cstdint>

namespace caf {
class actor_system_config;
}

namespace shoal {

enum class Handlers : uint8_t {
  may_be_long,
  // If a handler wakes another actor, that actor may wait until the handler's thread is free.
  // CallerRuns also applies.
  are_short,
};

void use_run_queue(caf::actor_system_config& config, Handlers handlers);

}  // namespace shoal
