#pragma once
// State is the durable part of a node: its log, its state machine, and the views that everything
// else reads. It outlives every actor.

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "actors/apiserver/server/applied_gate.hpp"
#include "schema/base/executor.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/disk_pressure/disk_pressure.hpp"
#include "storage/objects/view.hpp"
#include "storage/replica/disk.hpp"
#include "storage/replica/leadership.hpp"

namespace shoal::node {

struct StateOptions {
  std::string data_dir;
  MemberId fresh_member;  // for a new log
  bool witness = false;   // stores the log but applies no entries
  // If set, `clock` must be set as well; both must outlive the state.
  metrics::Registry* metrics = nullptr;
  const Clock* clock = nullptr;
  log::Levels levels;  // the feature levels this program knows
  disk_pressure::DiskLimit log_kept = disk_pressure::log_kept_default;
  // Tests: the log's device follows DATA/log-fault, and apply DATA/apply-fault.
  bool disk_faults = false;
  // Called when data on the disk is damaged that is also in memory.
  std::function<void(const Status&)> on_damage;
  // Enters the cluster and returns the first configuration for an empty log. `member` is the id in
  // the log.
  std::function<Result<raft::Membership>(MemberId member)> enter;
  // Asked after `enter`. An edge node keeps its state only in memory. It reads its member id from
  // the log database, and leaves both databases as they are.
  std::function<bool()> is_edge = [] { return false; };
};

// Ends a program that does not support the cluster's feature level. The guard does not restart it.
[[noreturn]] void stop_unknown_level(const Status& why);

class State {
 public:
  // Returns an error if the log or state is damaged, or if `enter` fails. If a disk fails later,
  // the process ends. A state that must not be used any more is rebuilt (damage.hpp). Returns
  // forbidden, without opening anything, if the directory has a newer format or a feature level
  // that this program does not support.
  static Result<std::unique_ptr<State>> open(const StateOptions& options);
  ~State();

  // Waits until the executors have finished their jobs and ends them. Afterwards, nothing is
  // written or applied.
  void close();

  MemberId member() const { return member_; }
  replica::Disk& disk() { return *disk_; }
  Executor& scrub_executor() { return *scrub_executor_; }
  const store::Store& store() const { return disk_->store(); }
  replica::Leadership& leadership() { return leadership_; }
  api::AppliedGate& gate() { return gate_; }
  const std::shared_ptr<objects::Cache>& cache() const { return cache_; }
  // Sizes of the files.
  uint64_t log_bytes() const { return bytes_of(*log_engine_); }
  uint64_t state_bytes() const { return bytes_of(*state_engine_); }
  objects::View view() const { return {store().snapshot(), cache_}; }

  // `listener` is called after every applied entry, on the thread that applies it, and must return
  // quickly. Call this before the actors run.
  void on_applied(std::function<void(const store::Applied&)> listener);
  // The same for a state that was completely replaced by a snapshot.
  void on_replaced(std::function<void()> listener);

 private:
  State() = default;
  Status open_databases(const StateOptions& options, replica::DiskParts& parts);
  Status use_no_databases(replica::DiskParts& parts);
  static uint64_t bytes_of(const engine::Engine& engine);
  void applied(const store::Applied& applied);
  void replaced();

  MemberId member_;
  engine::Engine* log_engine_ = nullptr;  // owned by disk_
  engine::Engine* state_engine_ = nullptr;
  std::vector<std::function<void(const store::Applied&)>> listeners_;
  std::vector<std::function<void()>> replaced_listeners_;
  replica::Leadership leadership_;
  api::AppliedGate gate_;
  // Must hold what one reconcile reads: for a DaemonSet, 5,000 nodes and as many pods.
  static constexpr size_t cache_bytes_max = 192u << 20;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>(cache_bytes_max);
  std::unique_ptr<replica::Disk> disk_;
  // These are destroyed first, because their jobs use the members above.
  std::unique_ptr<Executor> flush_executor_;
  std::unique_ptr<Executor> apply_executor_;
  std::unique_ptr<Executor> log_executor_;
  std::unique_ptr<Executor> scrub_executor_;
};

}  // namespace shoal::node
