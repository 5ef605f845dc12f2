#pragma once
// Turns the state of a cluster into the start of a new cluster epoch. Restore and recovery both end
// with this step. It works on engines, so that the simulator runs the same code. Not thread safe.

#include <memory>
#include <string>

#include "schema/base/ids.hpp"
#include "schema/base/link.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"
#include "storage/engine/engine.hpp"

namespace shoal::cluster {

struct Recovered {
  NodeName node;  // empty if the node was no member before
  MemberId member;
  ClusterEpoch epoch;
  Revision revision;
  std::string kept_at;         // the old log and state, which an administrator can delete
  bool was_encrypted = false;  // the old members have encrypted their traffic
};

// Returns the number of the epoch that follows a state at `revision`. This number is also the first
// revision of the epoch. It is the time in microseconds. A cluster makes fewer than a million
// changes a second, so the number exceeds all revisions of earlier attempts to restore the same
// backup, without knowing them. `random` separates attempts if the clock is wrong.
ClusterEpoch choose_cluster_epoch(Revision revision, WallTime now, uint64_t random);

// `state` contains the old state, and `log` is empty. Afterwards, `member` (64 random bits) is the
// only voter. The record of the member with the key `own` stays and gets this id. All other members
// and all join tokens are deleted, and watches of the old epoch cannot resume. If the call fails,
// neither engine may be used.
[[nodiscard]] Result<Recovered> begin_cluster_epoch(std::unique_ptr<engine::Engine> state,
                                                    std::unique_ptr<engine::Engine> log,
                                                    const KeyPin& own, MemberId member,
                                                    WallTime now);

}  // namespace shoal::cluster
