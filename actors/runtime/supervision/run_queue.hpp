#pragma once
// The scheduling policy of the scheduler `consensus`, whose handlers are short. All threads take
// actors from one queue, as with CAF's work sharing, but fewer threads are woken: an actor that a
// handler wakes may wait until the handler's thread is free, and CallerRuns applies. Decision 4 has
// the measurements.

namespace caf {
class actor_system_config;
}

namespace shoal {

void use_run_queue(caf::actor_system_config& config);

}  // namespace shoal
