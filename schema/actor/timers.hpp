#pragma once
// Timers: the only way for an actor to wait until a given time. The real implementation is a thread
// that sleeps until the next deadline. In the simulator, timers fire when the event loop advances
// the clock. Thread safe.

#include <cstdint>
#include <functional>
#include <utility>

#include "schema/base/time.hpp"

namespace shoal {

using TimerId = std::pair<MonoTime, uint64_t>;  // the deadline and a sequence number

class Timers {
 public:
  virtual ~Timers() = default;
  // `fire` runs on the timers' thread, so it must only post a message.
  virtual TimerId schedule(MonoTime at, std::function<void()> fire) = 0;
  virtual void cancel(TimerId id) = 0;  // has no effect if the timer has already fired
};

}  // namespace shoal
