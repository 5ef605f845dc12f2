#pragma once
// Opens the log and the state in a node's data directory, and enters the cluster.
//
// If they are damaged, they are set aside in DATA/damaged, and the node rejoins with the same name
// as a new member. It then gets its log and state from the other members. If there are no other
// members, the node keeps its data and reports the problem.
//
// The same is done with an undamaged state that must not be used any more: if the replica differs
// from the majority, has applied an entry that the cluster skipped, or crashes on an entry that
// others have applied.

#include <memory>
#include <string>

#include "node/base/state/state.hpp"
#include "node/options/options.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/status.hpp"
#include "storage/engine/fault/faulty_disk.hpp"

namespace shoal::daemon {

// Returns forbidden, without opening anything, if the directory has a newer format or a feature
// level that this program does not support. If a disk fails later, the process ends. The arguments
// must outlive the result. With --allow-faults, `faults` sees the writes of the log.
Result<std::unique_ptr<node::State>> open_data_directory(const options::Options& options,
                                                         metrics::Registry& metrics,
                                                         engine::FaultyDisk& faults);

// Handles damage on the disk to data that is also in memory. If other members have the data, the
// process ends and rejoins. Otherwise the node continues and reports the problem.
void handle_damage(const options::Options& options, const Status& damage);

// Returns the free space on the disk with this directory. If it cannot be determined, the result is
// a large disk without free space.
disk_pressure::DiskSpace disk_space_of(const std::string& directory);

// Makes fsync() and related calls return at once and without an effect, in this process and those
// that it starts. This includes the calls of libraries such as RocksDB. Call it before the first
// thread is created.
Status skip_fsync();

}  // namespace shoal::daemon
