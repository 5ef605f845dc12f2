// Membership changes: the membership changes when an entry is appended or removed, and the leader
// proposes changes.
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"
#include "storage/raft/raft_state.hpp"

namespace shoal::raft {

namespace {

// A removed member gets no entries until the removal is committed. Otherwise it could have the
// removal in its log before a majority has it; its log would then be newer than those of the
// remaining voters, and they could not be elected.
void membership_changed(RaftState& core) {
  if (!core.is_leader()) return;
  const std::vector<MemberId> members = core.membership().members();
  for (auto it = core.peers.begin(); it != core.peers.end();) {
    if (core.membership().contains(it->first)) {
      ++it;
      continue;
    }
    core.departing.insert(core.peers.extract(it++));
  }
  for (MemberId id : members) {
    if (id == core.config.id || core.peers.contains(id)) continue;
    core.departing.erase(id);
    Progress progress(core.config);
    progress.next = core.log.last_index().next();
    progress.recently_active = true;  // it has had no chance to answer yet
    core.peers.emplace(id, std::move(progress));
  }
  if (!core.membership().is_voter(core.transferee)) core.transferee = {};
}

void note_change(RaftState& core, const Entry& entry) {
  const Result<ConfChange> change = decode_conf_change(entry.data);
  if (!change) return;
  Result<Membership> after = change_membership(core.membership(), *change);
  if (!after) return;
  core.history.append(entry.index, *std::move(after));
  membership_changed(core);
}

// Sends removed members one last append, which tells them that the removal is committed.
void tell_departing(RaftState& core) {
  while (!core.departing.empty()) {
    auto peer = core.departing.extract(core.departing.begin());
    const MemberId id = peer.key();
    core.peers.insert(std::move(peer));
    send_append(core, id, Empty::yes);
    core.peers.erase(id);
  }
}

Status may_change(const RaftState& core) {
  if (core.transferee) return {Code::unavailable, "leadership is being transferred"};
  if (core.log.committed() < core.history.newest().index)
    return {Code::conflict, "another membership change is under way"};
  if (core.log.term(core.log.committed()) != core.term)
    return {Code::conflict, "this leader has committed nothing yet"};
  return {};
}

}  // namespace

void append_to_log(RaftState& core, Entry entry) {
  if (core.history.truncate_from(entry.index)) membership_changed(core);
  mark(planted::Mark::append_during_membership_change,
       core.is_leader() && core.log.committed() < core.history.newest().index);
  core.log.append(entry);
  const bool later = planted::on(planted::Bug::configuration_applied_late);
  if (entry.kind == EntryKind::conf_change && !later) note_change(core, entry);
}

void note_changes_late(RaftState& core, const std::vector<Entry>& applied) {
  for (const Entry& entry : applied) {
    if (entry.kind != EntryKind::conf_change || entry.index <= core.history.newest().index)
      continue;
    note_change(core, entry);
    if (core.is_leader()) membership_committed(core);
  }
}

Result<Proposed> change_as_leader(RaftState& core, const ConfChange& change) {
  SHOAL_TRY(may_change(core));
  SHOAL_TRY(change_membership(core.membership(), change));
  if (change.context.size() > conf_context_bytes_max)
    return {Code::too_large, "the context of a membership change is too large"};
  const LogIndex index = append_as_leader(core, EntryKind::conf_change, encode(change));
  return Proposed{index, core.term};
}

void membership_committed(RaftState& core) {
  if (core.log.committed() < core.history.newest().index) return;
  tell_departing(core);
  if (core.membership().joint() && core.membership().auto_leave) {
    mark(planted::Mark::joint_membership_left);
    append_as_leader(core, EntryKind::conf_change, encode(ConfChange{}));
  } else if (!core.membership().is_voter(core.config.id)) {
    mark(planted::Mark::leader_removed);
    broadcast_append(core);  // tells the others that the change is committed
    hand_over(core);
  }
}

}  // namespace shoal::raft
