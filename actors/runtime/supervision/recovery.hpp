#pragma once
// The steps by which an actor recovers from a death, and their times. Pure.

#include <cstdint>
#include <optional>

#include "schema/base/time.hpp"

namespace shoal {

enum class Milestone : uint8_t {
  died,
  noticed,  // the supervisor has handled the report of the death
  started,  // start() of a new incarnation has returned
  // The incarnation is warm (schema/actor/warms_up.hpp) and has handled a message to its end.
  working,
  idle,  // instead of `working`: it is warm, and no message has arrived
};

// The durations count from the death. Each is empty until its milestone is reached.
struct Recovery {
  uint64_t generation = 0;  // of the incarnation that died
  MonoTime died{};
  WallTime died_wall{};
  std::optional<Duration> noticed = {}, started = {}, working = {};
  bool idle = false;

  // Keeps the first time of each milestone.
  void reach(Milestone milestone, MonoTime now) {
    const Duration since = now - died;
    if (milestone == Milestone::died || working) return;
    // If the supervisor has died too, the restart is the first sign that the death was noticed.
    if (!noticed) noticed = since;
    if (milestone == Milestone::noticed) return;
    if (!started) started = since;
    if (milestone == Milestone::started) return;
    working = since;
    idle = milestone == Milestone::idle;
  }
};

}  // namespace shoal
