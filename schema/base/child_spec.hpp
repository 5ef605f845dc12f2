#pragma once
// The specifications of children and the flags of supervisors, as plain values with the names of
// Erlang/OTP. The rules in actors/runtime/supervision/rules are pure functions of them.
// schema/actor/actor_spec.hpp adds how a child is created.

#include <cstdint>
#include <string>

#include "schema/base/time.hpp"

namespace shoal {

// With either strategy, only the child that has ended is restarted.
enum class Strategy : uint8_t {
  one_for_one,         // children start in order, and stop in reverse order
  simple_one_for_one,  // children start and stop at the same time
};

enum class Restart : uint8_t {
  permanent,  // is always restarted
  transient,  // is restarted unless it ended normally or was shut down
  temporary,  // is never restarted; the supervisor forgets it when it ends
};

enum class ChildType : uint8_t { worker, supervisor };

// The threads on which an actor runs. Actors of one scheduler never wait for those of another.
enum class Scheduler : uint8_t {
  inherited,  // that of the supervisor; `control` for children of the root
  consensus,  // Raft, links and failure detection; a tenant cannot prolong their work
  control,    // controllers, the scheduler of pods, the agent
  requests,   // API requests and watches
};

// How long a child has to end by itself before it is killed. Zero: it is killed at once.
struct Shutdown {
  Duration grace = 5s;
  bool infinity = false;
  static Shutdown kill() { return {0s, false}; }
  static Shutdown wait_for_ever() { return {0s, true}; }
  bool operator==(const Shutdown&) const = default;
};

struct ChildRules {
  std::string id;
  Restart restart = Restart::permanent;
  Shutdown shutdown;
  ChildType type = ChildType::worker;
  Scheduler scheduler = Scheduler::inherited;
};

// The delay between restarts of a child that fails repeatedly: base, 2*base, and so on up to cap,
// each changed by a random amount of up to jitter_percent. After a `period` without failures, the
// first restart has no delay, so that a single crash costs only microseconds.
struct BackOff {
  Duration base = 10ms;
  Duration cap = 5s;
  uint32_t jitter_percent = 20;
};

// A child that needs too many restarts is degraded: it is restarted every `degraded_retry`, and its
// siblings keep running.
struct SupervisorFlags {
  Strategy strategy = Strategy::one_for_one;
  uint32_t intensity = 5;  // this many restarts are allowed
  Duration period = 10s;   // within this time
  BackOff back_off;
  Duration degraded_retry = 30s;
};

}  // namespace shoal
