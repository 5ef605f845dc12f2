#include "cluster-tests/sim/harness/reach.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "storage/planted/planted.hpp"

namespace shoal::sim {
namespace {

using planted::Bug;
using planted::Mark;

struct Situation {
  Mark mark;
  std::string_view name;
  std::string_view about;
  Bug needed_by = Bug::none;  // this planted bug shows only if the situation is reached
};

constexpr Situation situations[] = {
    {Mark::reply_waits_for_slow_save, "reply_waits_for_slow_save",
     "a reply waits for a save that has lasted a tick", Bug::acknowledge_before_sync},
    {Mark::read_behind_old_entries, "read_behind_old_entries",
     "a new leader gets a read before it commits older entries", Bug::read_before_first_commit},
    {Mark::truncation_during_save, "truncation_during_save",
     "entries are replaced while they are being saved", Bug::stale_append_ack},
    {Mark::read_outlasts_heartbeat, "read_outlasts_heartbeat",
     "a read is still unconfirmed at the next heartbeat", Bug::read_context_reused},
    {Mark::read_at_deposed_leader, "read_at_deposed_leader",
     "a leader steps down with unconfirmed reads", Bug::read_without_quorum},
    {Mark::return_with_empty_disks, "return_with_empty_disks",
     "a member loses its log and its votes", Bug::vote_of_wiped_node},
    {Mark::append_during_membership_change, "append_during_membership_change",
     "entries follow an uncommitted change of membership", Bug::configuration_applied_late},
    {Mark::snapshot_after_membership_change, "snapshot_after_membership_change",
     "a snapshot is newer than its membership", Bug::snapshot_index_as_configuration_index},
    {Mark::save_of_leader_hangs, "save_of_leader_hangs",
     "the leader hands over because its disk hangs", Bug::leadership_kept_with_hung_disk},
    {Mark::joint_membership_left, "joint_membership_left", "a joint membership is committed"},
    {Mark::leader_removed, "leader_removed", "the leader commits its own removal"},
    {Mark::lost_state_requested, "lost_state_requested",
     "a member with a log asks for its lost state"},
    {Mark::leader_without_quorum, "leader_without_quorum",
     "the leader steps down because it hears no majority"},
    {Mark::watch_behind_compaction, "watch_behind_compaction",
     "a watch needs history that is compacted", Bug::watch_skips_at_compaction},
    {Mark::state_loaded_after_update, "state_loaded_after_update",
     "a replica loads a state whose last change created nothing",
     Bug::revision_goes_back_after_crash},
    {Mark::transaction_repeated, "transaction_repeated", "the log contains a transaction twice",
     Bug::write_repeated_after_retry},
    {Mark::stale_answer_avoided, "stale_answer_avoided",
     "a write that a stale view would have refused goes on", Bug::write_answered_from_stale_view},
    {Mark::owner_forged, "owner_forged", "a tenant has named owners in other namespaces",
     Bug::owner_in_any_namespace},
    {Mark::verdict_waits_for_leader, "verdict_waits_for_leader",
     "a node seems dead to a leader that was itself absent", Bug::verdict_after_own_pause},
    {Mark::death_disputed, "death_disputed", "others hear a node that the leader does not hear"},
    {Mark::dead_node_returns, "dead_node_returns", "a node that was declared dead is heard again"},
    {Mark::replica_stalls, "replica_stalls", "a replica is heard, but does not apply the log",
     Bug::duties_kept_with_hung_disk},
    {Mark::stalled_node_recovers, "stalled_node_recovers", "a stalled node keeps up again"},
    {Mark::lost_node_tolerated, "lost_node_tolerated",
     "a pod stays on a lost node until its toleration ends", Bug::pods_evicted_at_once},
    {Mark::pod_replaced_early, "pod_replaced_early",
     "a pod gets a replacement before its eviction"},
    {Mark::dead_writer_fenced, "dead_writer_fenced", "a volume is taken from a dead node"},
    {Mark::release_given_up, "release_given_up",
     "a node dies or is too slow while it releases a volume"},
    {Mark::fenced_node_still_mounts, "fenced_node_still_mounts",
     "a node learns that it has lost a mounted volume"},
    {Mark::client_of_writer_lost, "client_of_writer_lost", "the writer's client of Ceph dies"},
    {Mark::mount_failed, "mount_failed", "a connected volume cannot be mounted"},
    {Mark::late_write_blocked, "late_write_blocked",
     "Ceph blocks a write after another client has mounted"},
};
static_assert(std::size(situations) == static_cast<size_t>(Mark::count), "each mark needs a row");

#ifdef SHOAL_PLANTED_BUGS
constexpr bool has_mark(const planted::Named& bug) {
  return !bug.simulated || std::ranges::count(situations, bug.bug, &Situation::needed_by) > 0;
}
static_assert(std::ranges::all_of(planted::all, has_mark), "each planted bug needs a mark");
#endif

uint64_t count_of(const Situation& situation, const planted::MarkCounts& counts) {
  return counts[static_cast<size_t>(situation.mark)];
}

}  // namespace

void Reach::add(const planted::MarkCounts& of_seed) {
  for (size_t i = 0; i < of_seed.size(); ++i) {
    seeds_[i] += of_seed[i] > 0;
    times_[i] += of_seed[i];
  }
}

std::vector<std::string_view> Reach::missed() const {
  std::vector<std::string_view> names;
  for (const auto& each : situations)
    if (count_of(each, seeds_) == 0) names.push_back(each.name);
  return names;
}

std::string Reach::to_text() const {
  constexpr std::string_view row = "{:<34}{:>6}{:>9}  {}\n";
  std::string text = fmt::format(row, "MARK", "SEEDS", "TIMES", "SITUATION");
  for (const auto& each : situations)
    text += fmt::format(row, each.name, count_of(each, seeds_), count_of(each, times_), each.about);
  return text;
}

std::string Reach::to_json() const {
  std::vector<std::string> members;
  for (const auto& each : situations)
    members.push_back(fmt::format(R"("{}":{{"seeds":{},"times":{}}})", each.name,
                                  count_of(each, seeds_), count_of(each, times_)));
  return fmt::format("{{{}}}", fmt::join(members, ","));
}

}  // namespace shoal::sim
