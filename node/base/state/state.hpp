#pragma once
// State is the durable part of a node: its identity, its log, its state machine, and the views that
// everything else reads. It outlives every actor.

#include <functional>
#include <memory>
#include <vector>

#include "actors/cluster/identity/identity.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/executor.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/replica/applied_gate.hpp"
#include "storage/replica/disk.hpp"
#include "storage/replica/leadership.hpp"
#include "storage/replica/replica.capnp.hpp"
#include "storage/store/resource_filter.hpp"

namespace shoal::node {

// The parts of a State that the node's Environment opens.
struct StateParts {
  cluster::Identity identity;
  cluster::Member self;
  replica::DiskParts disk;  // State sets the executors, on_applied and on_replaced
  const engine::Engine* log_engine = nullptr;  // owned by `disk`
  const engine::Engine* state_engine = nullptr;
  std::unique_ptr<Executor> log_executor, apply_executor, flush_executor, scrub_executor;
  std::vector<ActorSpec> executor_actors;  // supervise their threads, if they have any
};

class State final : public objects::LocalReplica {
 public:
  // Loads the state. Returns an error if it is damaged.
  static Result<std::unique_ptr<State>> open(StateParts parts);
  ~State() override;

  // Ends the executors. Afterwards, nothing is written or applied.
  void close();

  const cluster::Identity& identity() const { return parts_.identity; }
  const cluster::Member& self() const { return parts_.self; }
  MemberId member() const { return parts_.self.id; }
  replica::Disk& disk() { return *disk_; }
  Executor& scrub_executor() { return *parts_.scrub_executor; }
  const std::vector<ActorSpec>& executor_actors() const { return parts_.executor_actors; }
  const store::Store& store() const { return disk_->store(); }
  replica::Leadership& leadership() { return leadership_; }
  const replica::Leadership& leadership() const { return leadership_; }
  bool leads() const { return leadership_.leader() == member(); }
  replica::AppliedGate& gate() { return gate_; }
  const std::shared_ptr<objects::Cache>& cache() const { return cache_; }
  // Sizes of the files.
  uint64_t log_bytes() const { return bytes_of(*parts_.log_engine); }
  uint64_t state_bytes() const { return bytes_of(*parts_.state_engine); }
  objects::View view() const override { return {store().snapshot(), cache_}; }
  Result<store::Changes> changes_of(const store::ResourceFilter& wanted, Revision after,
                                    size_t examined_max) const override {
    return store().window().changes_of(wanted, after, examined_max);
  }

  // Add listeners before the actors run. They run on the executor that applies entries, and must do
  // no more than send notifications.
  void on_applied(std::function<void(const store::Applied&)> listener);
  // Calls the listener when a snapshot has replaced the whole state.
  void on_replaced(std::function<void()> listener);
  // Calls the listener when the object with this key may have changed. The key must have static
  // storage.
  void on_object_changed(std::string_view key, std::function<void()> listener);
  // Calls the listener with the resources that an entry or a snapshot has changed. These listeners
  // run after those above.
  void on_changed(std::function<void(const store::ResourceFilter&, Revision)> listener);

 private:
  explicit State(StateParts parts) : parts_(std::move(parts)) {}
  static uint64_t bytes_of(const engine::Engine& engine);
  void applied(const store::Applied& applied);
  void replaced();

  StateParts parts_;
  std::vector<std::function<void(const store::Applied&)>> applied_listeners_;
  std::vector<std::function<void()>> replaced_listeners_;
  std::vector<std::function<void(const store::ResourceFilter&, Revision)>> changed_listeners_;
  replica::Leadership leadership_;
  replica::AppliedGate gate_;
  // The cache must hold all objects that one reconcile reads: for a DaemonSet, 5,000 nodes and as
  // many pods.
  static constexpr size_t cache_bytes_max = 192u << 20;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>(cache_bytes_max);
  std::unique_ptr<replica::Disk> disk_;
};

}  // namespace shoal::node
