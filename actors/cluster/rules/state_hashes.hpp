#pragma once
// Compares hashes of the state at the same log entry between replicas, to find out which replica is
// wrong. A hash includes everything that was applied before. If two replicas have ever differed,
// their hashes differ from then on, so only the newest few hashes are needed. Pure.

#include <deque>
#include <map>
#include <optional>

#include "schema/base/ids.hpp"
#include "storage/raft/types.hpp"

namespace shoal::cluster {

inline constexpr uint64_t state_hash_every = 4096;  // interval in entries
inline constexpr size_t state_hashes_kept = 8;      // for each member, the newest ones

struct StateHash {
  LogIndex index;
  uint64_t hash = 0;
  bool operator==(const StateHash&) const = default;
};

// By member, sorted by index. Contains at most members_max members.
using StateHashes = std::map<MemberId, std::deque<StateHash>>;
// Replaces an earlier hash of the same index, because the member may have been rebuilt since.
void remember(StateHashes& reported, MemberId member, StateHash hash);

struct HashComparison {
  enum class Kind : uint8_t {
    none,      // no known difference
    wrong,     // a quorum agrees on a state that differs from this replica's
    disputed,  // states differ, and no quorum agrees on one, so the right one is unknown
  };
  Kind kind = Kind::none;
  LogIndex index;  // the newest entry to which this applies
  bool operator==(const HashComparison&) const = default;
};
// `self` may be a voter or a learner. A difference is reported as disputed only when all voters
// with a state have reported their hashes, or when this replica has reached a later entry that is
// compared.
HashComparison compare_hashes(const StateHashes& reported, MemberId self,
                              const raft::Membership& group);

}  // namespace shoal::cluster
