#pragma once
// The guard's decisions: when to start shoald again, and whether it hangs in a loop. Pure.

#include <cstdint>

namespace shoal::guard {

// If shoald ends within this time after its start, it counts as a fast death.
inline constexpr int64_t fast_death_ns = 1'000'000'000;
// The guard restarts shoald immediately after up to this many consecutive fast deaths.
inline constexpr uint32_t fast_deaths_free = 5;
inline constexpr int64_t backoff_first_ns = 100'000'000;
inline constexpr int64_t backoff_max_ns = 5'000'000'000;

// The exit code with which shoald reports that restarting it is useless (EX_CONFIG). The guard then
// exits with the same code. It also ends after exit code 0, which means that shoald was asked to
// stop.
inline constexpr int do_not_restart = 78;

struct Deaths {
  uint32_t fast = 0;  // consecutive ones
};
// Records that shoald ended after running for `lived_ns`. Returns how long to wait before the next
// start.
int64_t restart_delay(Deaths& deaths, int64_t lived_ns);

// The guard normally checks much more often. After a longer gap, the whole machine was probably
// paused.
inline constexpr int64_t guard_pause_ns = 500'000'000;

// The heartbeat shows only that the consensus scheduler runs. A handler on another thread counts as
// hanging when it has run for this multiple of the watchdog's timeout.
inline constexpr int64_t single_message_bound_factor = 10;

struct HeartbeatWatch {
  int64_t began_ns = 0;  // when the observation began, or the last pause ended
  uint64_t heartbeat = 0;
  int64_t changed_ns = 0;
  int64_t checked_ns = 0;
};
// Returns true if the heartbeat has not changed for bound_ns while one message was being handled
// for at least as long, or if one message has taken single_message_bound_factor times as long.
// oldest_since_ns is the earliest start time of the messages being handled; 0 if there are none.
// Returns false while the heartbeat is 0. The time counts again from the end of a pause of the
// guard.
bool spins(HeartbeatWatch& watch, uint64_t heartbeat, int64_t oldest_since_ns, int64_t now_ns,
           int64_t bound_ns);

}  // namespace shoal::guard
