#pragma once
// Handles a damaged disk. The damaged log and state are set aside, and the node rejoins with the
// same name as a new member. It then gets its log and state from the other members. If there are no
// others, the node does not do this and reports the problem.
//
// The same is done with an undamaged state that must not be used any more: if the replica differs
// from the majority, has applied an entry that the cluster skipped, or crashes on an entry that
// others have applied.

#include "node/assembly/state.hpp"
#include "node/options/options.hpp"
#include "storage/replica/scrub_actor.hpp"

namespace shoal::node {

// Ends the process after a failure of the disk with the log or the state. After a failed write, it
// is unknown what is on the disk, so the next process reads it again.
[[noreturn]] void end_with_failed_disk(const Status& status);

// Creates the setup for the regular search for damage. If it finds any and other members have the
// data, the process ends and rejoins. Otherwise the node continues with the data in memory and
// reports the problem.
std::shared_ptr<replica::ScrubSetup> scrub_of(State& state, const Options& options);

// Calls State::open(). If there is damage, or if rebuild() was called before, sets the log and
// state aside and opens new ones. The latest ones that were set aside are kept in DATA/damaged.
[[nodiscard]] Result<std::unique_ptr<State>> open_or_rejoin(StateOptions options,
                                                            const NodeName& name);

// Ends the process. The next start gets log and state from the other members, even if this function
// is interrupted by a crash.
[[noreturn]] void rebuild(const std::string& data_dir, const std::string& why);

// Ends the process because this node was removed, or the cluster was recovered without it. The
// guard does not restart it.
[[noreturn]] void end_former_member(const Status& why);

}  // namespace shoal::node
