#include "actors/cluster/rules/replica_position.hpp"

#include <algorithm>
#include <functional>

#include "storage/raft/quorum.hpp"

namespace shoal::cluster {
namespace {

std::string entry(LogIndex index) {
  return "entry " + std::to_string(index.value);
}

const ReplicaPosition* first_that_applied(LogIndex index,
                                          const std::vector<ReplicaPosition>& reachable) {
  const ReplicaPosition* first = nullptr;
  for (const auto& one : reachable)
    if (!one.witness && one.applied >= index && (!first || one.node < first->node)) first = &one;
  return first;
}

const ReplicaPosition* find_if_there(const std::vector<ReplicaPosition>& reachable,
                                     const std::function<bool(const ReplicaPosition&)>& is) {
  const auto found = std::find_if(reachable.begin(), reachable.end(), is);
  return found == reachable.end() ? nullptr : &*found;
}

// Whether another replica must be rebuilt before this one.
bool somebody_goes_first(const NodeName& self, const std::vector<ReplicaPosition>& reachable) {
  return find_if_there(reachable, [&](const ReplicaPosition& one) {
           return one.held_at && one.node < self && first_that_applied(one.held_at, reachable);
         }) != nullptr;
}

bool is_quorum(const raft::Membership& group, const std::vector<ReplicaPosition>& reachable,
               const std::function<bool(const ReplicaPosition&)>& counts) {
  const auto vote = [&](MemberId id) -> std::optional<bool> {
    return find_if_there(reachable, [&](const ReplicaPosition& one) {
             return one.member == id && counts(one);
           }) != nullptr;
  };
  return raft::quorum_vote(group, vote) == raft::VoteResult::won;
}

// Returns "n1 is held before entry 57", or an empty string if no replica is held.
std::string who_is_held(const std::vector<ReplicaPosition>& reachable) {
  for (const auto& one : reachable)
    if (one.held_at) return one.node + " is held before " + entry(one.held_at);
  return "";
}

}  // namespace

bool is_skipped(const std::vector<ReplicaPosition>& reachable) {
  return std::ranges::any_of(reachable, [](const auto& one) { return one.skips && !one.witness; });
}

HeldDecision decide_held(const NodeName& self, const std::vector<ReplicaPosition>& reachable,
                         const raft::Membership& group) {
  HeldDecision verdict;
  const auto* own = find_if_there(reachable, [&](const auto& one) { return one.node == self; });
  if (!own || !own->held_at || is_skipped(reachable)) return verdict;
  if (const auto* one = first_that_applied(own->held_at, reachable)) verdict.applied_by = one->node;
  verdict.rebuild = verdict.applied_by && !somebody_goes_first(self, reachable) &&
                    is_quorum(group, reachable, [&](const auto& one) { return one.node != self; });
  // After a restart, a replica may learn only from a leader that its last entries are committed.
  const bool has_caught_up = own->applied.next() == own->held_at;
  verdict.readable =
      has_caught_up && !verdict.applied_by &&
      is_quorum(group, reachable, [&](const auto& one) { return one.held_at == own->held_at; });
  return verdict;
}

Status may_skip(LogIndex index, const std::vector<ReplicaPosition>& reachable) {
  if (!index) return {Code::invalid, "entries are counted from 1"};
  const auto held = who_is_held(reachable);
  if (const auto* one = first_that_applied(index, reachable))
    return {Code::conflict, one->node + " has applied " + entry(index) + ": nothing is skipped" +
                                (held.empty() ? "" : "; held nodes are rebuilt from its state")};
  if (!find_if_there(reachable, [&](const ReplicaPosition& one) { return one.held_at == index; }))
    return {Code::invalid,
            "no node is held before " + entry(index) +
                (held.empty() ? ": only an entry that crashes nodes can be skipped" : "; " + held)};
  for (const auto& one : reachable)
    if (!one.witness && one.held_at != index)
      return {Code::conflict, one.node + " has applied entry " + std::to_string(one.applied.value) +
                                  " and may yet apply " + std::to_string(index.value) +
                                  ": try again when it has, or stop it"};
  return {};
}

}  // namespace shoal::cluster
