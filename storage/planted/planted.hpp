#pragma once
// Planted bugs: bugs that real systems had, at the places where shoal could have them. The
// simulator switches them on to prove that its checks find them. Only builds with
// -DSHOAL_PLANTED_BUGS=ON contain them; in other builds on() is constantly false, and the compiler
// removes the code. Pure, except for the variable `active`, which a single-threaded program sets
// before it runs.

#include <cstdint>
#include <string_view>

#include "storage/planted/option.hpp"

namespace shoal::planted {

enum class Bug : uint8_t {
  none,
  acknowledge_before_sync,
  read_before_first_commit,
  stale_append_ack,
  read_context_reused,
  vote_of_wiped_node,
  configuration_applied_late,
  snapshot_index_as_configuration_index,
  watch_skips_at_compaction,
  revision_goes_back_after_crash,
  leadership_kept_with_hung_disk,
  write_repeated_after_retry,
  write_answered_from_stale_view,
  verdict_after_own_pause,
  duties_kept_with_hung_disk,
  pods_evicted_at_once,
  owner_in_any_namespace,
  read_without_quorum,
  log_never_synced,
};

#ifdef SHOAL_PLANTED_BUGS

struct Named {
  Bug bug;
  std::string_view name;
  bool simulated = true;  // false: the simulator replaces the code that has the bug
};
inline constexpr Named all[] = {
    {Bug::acknowledge_before_sync, "acknowledge_before_sync"},
    {Bug::read_before_first_commit, "read_before_first_commit"},
    {Bug::stale_append_ack, "stale_append_ack"},
    {Bug::read_context_reused, "read_context_reused"},
    {Bug::vote_of_wiped_node, "vote_of_wiped_node"},
    {Bug::configuration_applied_late, "configuration_applied_late"},
    {Bug::snapshot_index_as_configuration_index, "snapshot_index_as_configuration_index"},
    {Bug::watch_skips_at_compaction, "watch_skips_at_compaction"},
    {Bug::revision_goes_back_after_crash, "revision_goes_back_after_crash"},
    {Bug::leadership_kept_with_hung_disk, "leadership_kept_with_hung_disk"},
    {Bug::write_repeated_after_retry, "write_repeated_after_retry"},
    {Bug::write_answered_from_stale_view, "write_answered_from_stale_view"},
    {Bug::verdict_after_own_pause, "verdict_after_own_pause"},
    {Bug::duties_kept_with_hung_disk, "duties_kept_with_hung_disk"},
    {Bug::pods_evicted_at_once, "pods_evicted_at_once"},
    {Bug::owner_in_any_namespace, "owner_in_any_namespace"},
    {Bug::read_without_quorum, "read_without_quorum"},
    {Bug::log_never_synced, "log_never_synced", false},
};
inline Bug active = Bug::none;
inline bool on(Bug bug) {
  return active == bug;
}

#else

constexpr bool on(Bug) {
  return false;
}

#endif

}  // namespace shoal::planted
