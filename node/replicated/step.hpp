#pragma once
// The parts with which the Syncs of this folder act: runs of shoal-ceph, and writes of objects. Not
// thread safe, and not for other modules.

#include "node/base/message_json/message_json.hpp"
#include "node/replicated/messages/steps.hpp"
#include "node/replicated/syncs.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/files.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::replicated {

inline constexpr std::string_view pools_prefix = "shoal.dev/storagepools/";
inline constexpr std::string_view volumes_prefix = "shoal.dev/replicatedvolumes/";

// The surroundings of one run of a Sync.
struct SyncRun {
  const StorageSetup& setup;
  const objects::View& view;
  node::SyncContext& context;
  bool verify = false;  // see Sync::run()
  MonoTime now = setup.clock->mono();

  void wake_at(std::optional<MonoTime> time) const {
    if (time) context.wake_at(*time);
  }
};

// Step runs shoal-ceph for one object, one request at a time. Nothing here blocks. The program
// limits its own time, and continues if this object or shoald ends.
class Step {
 public:
  static Step for_pool() { return Step(std::string("storagepool/") + pool_name); }
  static Step for_volume(const std::string& name) { return Step("replicatedvolume/" + name); }

  // Call this once in each run. It asks for the next run when the program or the backoff ends.
  StepStatus observe(const SyncRun& run);
  // The result of a previous request that still runs is dropped. `access` is needed for the steps
  // that connect to Ceph.
  void start(const SyncRun& run, const PlannedStep& step,
             const std::optional<CephAccess>& access = std::nullopt);
  bool is_running() const { return request_.has_value(); }

 private:
  explicit Step(std::string object) : object_(std::move(object)) {}
  bool read_output();

  std::string object_;                  // for traces
  std::optional<CephRequest> request_;  // set from start() until observe() returns its result
  Status start_error_;                  // why the program for request_ could not be started
  Fd output_;                           // the program's standard output, while it runs
  std::string received_;                // from output_
  Duration backoff_{};                  // zero unless the last request has failed
  MonoTime retry_at_;                   // the end of that backoff
};

// Returns the pool if it has an id, and its status describes that id.
objects::Typed<StoragePool> current_pool(const objects::View& view);
// Returns the access to the pool with the key in this Secret.
Result<CephAccess> access_with(const objects::View& view, const StoragePool& pool,
                               const std::string& secret);

// Whether the file is known not to exist.
bool is_missing(const std::string& path);

// Returns the record that shoal-ceph keeps in this folder, or nothing if there is none. The error
// is bad_request if the file was read, but its content is not valid.
template <class Record>
Result<std::optional<Record>> read_record(const std::string& folder) {
  const std::string path = folder + "/record.json";
  if (is_missing(path)) return std::optional<Record>();
  SHOAL_ASSIGN(const std::string text, read_whole_file(path));
  SHOAL_ASSIGN(Record record, node::parse_message<Record>(text));
  return std::optional(std::move(record));
}

// An operation cannot be copied out of a list in braces.
std::vector<objects::Operation> only(objects::Operation operation);

// Proposes the operations as one transaction, and does not wait for the outcome.
Status write_together(const SyncRun& run, std::vector<objects::Operation> operations);

// Repeats a write of one object, at a limited rate, until a run no longer asks for it.
class StatusWrites {
 public:
  // `version` is that of the object from which the operations were decided.
  Status write(const SyncRun& run, Revision version, std::vector<objects::Operation> operations);

 private:
  Revision version_;    // of the last write
  MonoTime repeat_at_;  // until this time, that write may still be under way
};

}  // namespace shoal::replicated
