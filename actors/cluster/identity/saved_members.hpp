#pragma once
// Selects the members that a node passes to save_members() (identity.hpp).

#include "actors/cluster/rules/member.hpp"

namespace shoal::cluster {

// Omits other workers, and clears `dead` and `stalled`. Otherwise, a node would write the file when
// it is declared stalled, which is just when its disk hangs.
inline Members members_to_save(const Members& all, const NodeName& self) {
  Members saved = without_workers(all, self);
  for (auto& [name, member] : saved) member.dead = member.stalled = false;
  return saved;
}

}  // namespace shoal::cluster
