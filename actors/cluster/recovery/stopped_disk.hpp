#pragma once
// Reads and replaces the data directory of a stopped node. For this folder only.

#include <functional>
#include <string>

#include "actors/cluster/identity/identity.hpp"
#include "actors/cluster/recovery/new_epoch.hpp"
#include "storage/store/state_store.hpp"

namespace shoal::cluster {

inline constexpr size_t read_bytes = size_t{4} << 20;  // size of the log entries read at a time

// Returns the id of the node's cluster. Returns not_found if the directory does not belong to a
// node, and invalid if it belongs to a witness, which has no state.
[[nodiscard]] Result<std::string> cluster_of(const std::string& data_dir);

// Whether the node created its cluster. If so, the log does not contain the first voter (see
// cluster::enter_cluster).
bool founded(const std::string& data_dir, MemberId member);

// Converts an error from opening the directory. Returns unavailable if a running shoald uses it.
Status explain(const std::string& data_dir, const Status& status);
Status hole_at(LogIndex index);

// The keys in DATA/identity.
struct FolderKeys {
  Secrets secrets;  // with the rotations in the state that the node can decrypt
  KeyPin pin;       // empty if the node has no key of its own
};
[[nodiscard]] Result<FolderKeys> read_folder_keys(const std::string& data_dir,
                                                  const store::Snapshot& state);

// RocksDB may fail an assertion on a full disk, so call this before anything is written. It adds
// the space of empty databases to `bytes`. The directory need not exist.
[[nodiscard]] Status check_space(const std::string& data_dir, uint64_t bytes);

// Keeps other restores and recoveries out of the directory until the result is destroyed.
[[nodiscard]] Result<std::shared_ptr<void>> lock_directory(const std::string& data_dir);

// The new log and state are first created in this subfolder, so that an interrupted run leaves
// nothing that looks complete.
inline constexpr const char* staging_folder = "recovering";
// Lets `fill` write the old state, and begins a new epoch from it. Leaves nothing if it fails.
[[nodiscard]] Result<Recovered> stage_new_epoch(
    const std::string& data_dir, const std::function<Status(store::StateStore&)>& fill,
    const KeyPin& own, MemberId member, WallTime now);
// Moves the staged log and state into place, and deletes files that belong to the old epoch.
[[nodiscard]] Status activate_new_epoch(const std::string& data_dir, MemberId member);

}  // namespace shoal::cluster
