#pragma once
// The shared parts of this folder's Syncs. Not thread safe, and not for other modules.

#include "node/replicated/syncs.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::replicated {

inline constexpr std::string_view pools_prefix = "shoal.dev/storagepools/";
inline constexpr std::string_view volumes_prefix = "shoal.dev/replicatedvolumes/";

// Step runs shoal-ceph, and backs off after failures. Nothing here blocks. The program limits its
// own time, and continues if this object or shoald ends.
class Step {
 public:
  // The result of a previous run that has not ended is dropped.
  void start(const StorageSetup& setup, const char* name, const json::Value& request);
  // Returns the result once, when the program has ended. The error is not_found if this node cannot
  // run Ceph at all.
  std::optional<Result<json::Value>> finish(MonoTime now);
  bool running() const { return running_; }
  bool may_start(MonoTime now) const { return !running_ && now >= retry_at_; }

 private:
  bool running_ = false;
  Fd output_;
  std::string received_;
  Status start_error_;
  Duration backoff_{};
  MonoTime retry_at_;
};

// Returns the pool if it has an id, and its status describes that id.
objects::Typed<StoragePool> current_pool(const objects::View& view);
// Returns a request with `fields`, the monitors, and the entries of a Secret.
Result<json::Value> request_of(const objects::View& view, const StoragePool& pool,
                               const std::string& secret, json::Members fields);

// Returns the process that holds the lock file `path`.lock, or 0 if it is unknown. Returns nothing
// if no process holds it.
std::optional<pid_t> lock_holder(const std::string& path);
// Whether the daemon with the files `path`.lock and `path`.log runs. Also bounds that log.
bool check_daemon(const std::string& path);

// An operation cannot be copied out of a list in braces.
std::vector<objects::Operation> only(objects::Operation operation);

// Writes the operations together, and does not wait for the outcome.
class StatusWrites {
 public:
  // Does nothing if the last call was for the same `version` and less than a second ago.
  Status write(const StorageSetup& setup, const objects::View& view, Revision version,
               std::vector<objects::Operation> operations);

 private:
  Revision version_;
  MonoTime repeat_at_;
};

}  // namespace shoal::replicated
