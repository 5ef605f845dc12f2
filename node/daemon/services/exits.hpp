#pragma once
// The ways in which shoald ends by itself. Each logs its reason. Pods keep running, except on a
// worker that has left its cluster.

#include <string>

#include "schema/base/status.hpp"

namespace shoal::daemon {

// A file in the data directory that contains the reason for exit_to_rebuild().
inline constexpr const char* rebuild_file = "/rebuild";
inline constexpr int code_role_changed = 75;  // EX_TEMPFAIL

// After a failed write, it is unknown what is on the disk, so the next process reads it again.
[[noreturn]] void exit_failed_disk(const Status& status);
// The next process gets its log and state from the other members, even if a crash interrupts this.
[[noreturn]] void exit_to_rebuild(const std::string& data_dir, const std::string& why);
// The next process starts as a worker or as a replica.
[[noreturn]] void exit_to_change_role(bool worker);

// The guard does not restart the process after these.
// The node was removed, or the cluster was recovered without it. It leaves a removal note. On a
// worker, the function returns, and the main thread stops the pods as for a shutdown of the
// machine. The deletion of a Node waits for no drain, and other nodes start their successors.
void exit_former_member(const std::string& data_dir, bool is_worker, const Status& why);
// This program does not support the cluster's feature level.
[[noreturn]] void exit_unknown_level(const Status& why);

}  // namespace shoal::daemon
