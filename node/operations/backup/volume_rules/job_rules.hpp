#pragma once
// The decisions of the job of an order, apart from those about the list of snapshots. The job
// gathers the facts, and asserts each decision that can destroy data before it acts. Pure.

#include "node/operations/backup/protocol/questions.hpp"

namespace shoal::backup {

// How a run of restic or of tar has ended.
struct ProgramRun {
  int exit_code = 0;
  std::string output;  // its standard output, unless that was redirected
  std::string errors;  // its standard error
};
// Returns the error for a failed run. `command` is a text such as "restic backup".
Status failure_of(const std::string& command, const ProgramRun& run);

// How the job answers a request of restic's REST backend.
enum class Route : uint8_t {
  // With success, and without asking the bucket. The broker lets only one node write, so locks are
  // not stored, and none is ever removed. Those of a killed job would block the next one.
  pretend,
  get,
  list,
  put,
  remove,
};
// `path` has no leading slash.
Route route_of(std::string_view method, std::string_view path);

// What the bucket has of a repository.
struct RepositoryFiles {
  bool has_config = false;
  bool has_packs = false;  // files with data; they are listed only if there is no config
};
// Returns whether the job must delete the keys that an interrupted attempt has left, and initialize
// the repository. Fails if it has data, which could never be decrypted without those keys.
Result<bool> must_initialize(RepositoryFiles files);

// What a job does with the run of `restic backup`.
struct SnapshotVerdict {
  std::string id;  // the beginning of the id of the snapshot that the run has saved, or ""
  Status status;   // ok: that snapshot is complete
  // An incomplete snapshot is deleted, because a restored cluster could choose it.
  bool must_forget = false;
};
// `source` is an error if the files were not readable all the time.
SnapshotVerdict judge_backup(const Order& order, const ProgramRun& run, const Status& source);

// Whether the job deletes the data that no snapshot needs. It does that only after the daily check,
// which also reads data. `is_new` means that the job has initialized the repository.
bool should_prune(const Order& order, bool is_new);

// Returns the result of a restore that must not begin. A restore never replaces a folder.
std::optional<OrderResult> refuse_restore(const Order& order, bool folder_exists);
// Fails if the files would use the space that the node and its pods need, or would not fit.
Status check_room_for_restore(const Order& order, int64_t needed_bytes, int64_t free_bytes);

// restic 0.14 fills the holes of sparse files when it restores them. Returns whether they are so
// large that the folder must be saved as an archive of tar, which keeps them.
bool needs_archive(uint64_t hole_bytes, uint64_t used_bytes, uint64_t free_bytes);

}  // namespace shoal::backup
