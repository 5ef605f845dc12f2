#pragma once
// The daemons and clients of Ceph are no children of shoald, because they must outlive it. Each one
// holds the lock file NAME.lock, which is how shoald finds it, and writes to NAME.log. `path` is
// the path of these files without the suffix. Not thread safe, and not for other modules.

#include "node/replicated/step.hpp"

namespace shoal::replicated {

// Returns the process that holds the lock, or 0 if it is unknown. Returns nothing if no process
// holds it.
std::optional<pid_t> lock_holder(const std::string& path);

// Wakes a Sync when a process ends.
class ProcessWatch {
 public:
  // Returns whether the process runs. Call it in each run. It also bounds the size of the log.
  bool runs(const SyncRun& run, const std::string& path);

 private:
  Fd process_;  // a pidfd of the process that the last call has found
};

// The monitor, the disk or the manager of this node. An actor below StorageSetup::daemons stands
// for its process. The process outlives that actor, and shoald.
class CephDaemon {
 public:
  explicit CephDaemon(std::string kind) : kind_(std::move(kind)) {}

  std::string program() const { return "ceph-" + kind_; }
  std::string folder(const SyncRun& run, const StoragePool& pool) const;
  // See ProcessWatch::runs().
  bool runs(const SyncRun& run, const StoragePool& pool);
  // Adds or removes the actor.
  void show_in_tree(const SyncRun& run, bool exists);

 private:
  const std::string kind_;  // mon, osd or mgr; also the name of the actor
  ProcessWatch process_;
  std::optional<bool> is_shown_;  // unknown at first, because the actor outlives a Sync
};

}  // namespace shoal::replicated
