#include "node/guard/decide.hpp"

#include <algorithm>

#include "schema/base/backoff.hpp"

namespace shoal::guard {

int64_t restart_delay(Deaths& deaths, int64_t lived_ns) {
  deaths.fast = lived_ns < fast_death_ns ? std::min(deaths.fast + 1, 1000u) : 0;
  if (deaths.fast <= fast_deaths_free) return 0;
  const int64_t failures = deaths.fast - fast_deaths_free;
  return exponential_backoff(Duration(backoff_first_ns), Duration(backoff_max_ns), failures)
      .count();
}

bool spins(HeartbeatWatch& watch, uint64_t heartbeat, int64_t oldest_since_ns, int64_t now_ns,
           int64_t bound_ns) {
  const bool paused = now_ns - watch.checked_ns > guard_pause_ns;
  watch.checked_ns = now_ns;
  if (heartbeat == 0 || paused) watch.began_ns = watch.changed_ns = now_ns;
  if (watch.heartbeat != heartbeat) {
    watch.heartbeat = heartbeat;
    watch.changed_ns = now_ns;
  }
  if (oldest_since_ns == 0) return false;
  const int64_t handling_ns = now_ns - std::max(oldest_since_ns, watch.began_ns);
  const bool still = now_ns - watch.changed_ns >= bound_ns;
  return handling_ns >= (still ? bound_ns : single_message_bound_factor * bound_ns);
}

}  // namespace shoal::guard
