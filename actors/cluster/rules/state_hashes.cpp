#include "actors/cluster/rules/state_hashes.hpp"

#include <algorithm>
#include <set>

#include "storage/raft/quorum.hpp"

namespace shoal::cluster {
namespace {

std::optional<uint64_t> hash_of(const StateHashes& reported, MemberId member, LogIndex index) {
  const auto found = reported.find(member);
  if (found == reported.end()) return std::nullopt;
  for (const auto& one : found->second)
    if (one.index == index) return one.hash;
  return std::nullopt;
}

bool all_reported(const StateHashes& reported, LogIndex index, const raft::Membership& group) {
  const auto members = group.members();
  return std::all_of(members.begin(), members.end(), [&](MemberId id) {
    return !group.is_voter(id) || group.is_witness(id) || hash_of(reported, id, index);
  });
}

HashComparison::Kind compare_at(const StateHashes& reported, StateHash own, bool passed,
                                const raft::Membership& group) {
  std::set<uint64_t> different;
  for (const auto& [member, hashes] : reported)
    if (const auto hash = hash_of(reported, member, own.index); hash && group.contains(member))
      different.insert(*hash);
  different.insert(own.hash);
  if (different.size() < 2) return HashComparison::Kind::none;
  for (const uint64_t hash : different) {
    const auto agrees = [&](MemberId id) -> std::optional<bool> {
      return hash_of(reported, id, own.index) == hash;
    };
    if (raft::quorum_vote(group, agrees) == raft::VoteResult::won)
      return hash == own.hash ? HashComparison::Kind::none : HashComparison::Kind::wrong;
  }
  return passed || all_reported(reported, own.index, group) ? HashComparison::Kind::disputed
                                                            : HashComparison::Kind::none;
}

}  // namespace

void remember(StateHashes& reported, MemberId member, StateHash hash) {
  auto& hashes = reported[member];
  const auto at =
      std::lower_bound(hashes.begin(), hashes.end(), hash.index,
                       [](const StateHash& one, LogIndex index) { return one.index < index; });
  if (at != hashes.end() && at->index == hash.index)
    at->hash = hash.hash;
  else
    hashes.insert(at, hash);
  if (hashes.size() > state_hashes_kept) hashes.pop_front();
}

HashComparison compare_hashes(const StateHashes& reported, MemberId self,
                              const raft::Membership& group) {
  const auto own = reported.find(self);
  if (own == reported.end()) return {};
  for (auto at = own->second.rbegin(); at != own->second.rend(); ++at) {
    const auto kind = compare_at(reported, *at, at != own->second.rbegin(), group);
    if (kind != HashComparison::Kind::none) return {kind, at->index};
  }
  return {};
}

}  // namespace shoal::cluster
