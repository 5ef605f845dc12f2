#pragma once
// Selects the members that a node passes to keep_members() (identity.hpp).

#include "actors/cluster/rules/member.hpp"

namespace shoal::cluster {

// Omits other workers, and all verdicts: a node learns that it is stalled when its disk hangs.
inline Members members_to_save(const Members& all, const NodeName& self) {
  Members saved = without_workers(all, self);
  for (auto& [name, member] : saved) member.dead = member.stalled = false;
  return saved;
}

}  // namespace shoal::cluster
