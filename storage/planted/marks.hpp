#pragma once
// A mark counts how often the code has reached a rare situation. The simulator fails if many seeds
// never reach one, because its checks then prove nothing about that situation. The idea is from
// TigerBeetle. Each thread has its own counts, and no decision may read them.

#include <array>
#include <cstddef>
#include <cstdint>

namespace shoal::planted {

// cluster-tests/sim/harness/reach.cpp describes each mark, and names the planted bug that needs it.
enum class Mark : uint8_t {
  reply_waits_for_slow_save,
  read_behind_old_entries,
  truncation_during_save,
  read_outlasts_heartbeat,
  read_at_deposed_leader,
  return_with_empty_disks,
  append_during_membership_change,
  snapshot_after_membership_change,
  save_of_leader_hangs,
  joint_membership_left,
  leader_removed,
  lost_state_requested,
  leader_without_quorum,

  watch_behind_compaction,
  state_loaded_after_update,
  transaction_repeated,
  stale_answer_avoided,
  owner_forged,

  verdict_waits_for_leader,
  death_disputed,
  dead_node_returns,
  replica_stalls,
  stalled_node_recovers,
  lost_node_tolerated,
  pod_replaced_early,

  dead_writer_fenced,  // this and the following ones are about volumes
  release_given_up,
  fenced_node_still_mounts,
  client_of_writer_lost,
  mount_failed,
  late_write_blocked,

  count,
};

using MarkCounts = std::array<uint64_t, static_cast<size_t>(Mark::count)>;
inline constinit thread_local MarkCounts mark_counts{};

inline void mark(Mark situation, bool is_reached = true) {
  if (is_reached) ++mark_counts[static_cast<size_t>(situation)];
}

}  // namespace shoal::planted
