#pragma once
// Tools that a job needs beside restic to copy a folder faithfully. All block. Not thread safe.

#include "node/operations/backup/restic/restic.hpp"

namespace shoal::backup {

// A summary of all files below a folder.
struct FolderSurvey {
  // Changes with each write, rename or deletion. Missing if a file has vanished during the survey.
  std::optional<uint64_t> fingerprint;
  uint64_t used_bytes = 0;  // on the disk, by regular files
  uint64_t hole_bytes = 0;  // of sparse files, which use no space
};
FolderSurvey survey_folder(const std::string& folder);

// Runs `restic backup` with these words on an archive of the folder `data`. If tar fails, the run
// has its exit code and errors, and restic has saved an incomplete snapshot.
Result<ProgramRun> save_archive(Restic& restic, std::vector<std::string> words);
// Unpacks such a snapshot into the folder `target`.
Status restore_archive(Restic& restic, const std::string& snapshot);

// A temporary snapshot of a replicated volume (node/replicated/shoal_ceph/snapshots.py). It is
// removed when this object or the process ends.
class CephSnapshot {
 public:
  // The calling thread must have a mount namespace of its own.
  static Result<CephSnapshot> take(const Order& order);
  const std::string& folder() const { return folder_; }  // has the files of Order::folder
  // Removes the snapshot. Fails unless it was readable all the time.
  Status release();

 private:
  Status read_answer();

  Fd socket_;  // to shoal-ceph
  std::string folder_;
};

}  // namespace shoal::backup
