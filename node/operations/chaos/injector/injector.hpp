#pragma once
// FaultInjector keeps the faults of one node. It accepts them, saves them, calls their families,
// and ends them at their deadlines, measured with system_clock(). Each family has a thread of its
// own, so a slow one delays no other. The actors below "chaos" supervise these threads, but the
// threads do not need them, nor any timer or scheduler of actors. So no fault can keep another one
// from ending. Thread safe.

#include <memory>

#include "actors/cluster/rules/peers.capnp.hpp"
#include "node/operations/chaos/injector/ledger_files.hpp"
#include "schema/actor/actor_spec.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::chaos {

struct InjectorSetup {
  NodeName node;
  // If false, the node refuses new faults, and ends those of an earlier process.
  bool allowed = false;
  std::string folder, cluster;  // see LedgerFiles
  std::function<Targets()> targets;
};

struct FamilyRow {
  live::FaultFamily family;
  std::string id;  // of its actor
  std::unique_ptr<Family> code;
};

class FaultInjector {
 public:
  explicit FaultInjector(InjectorSetup setup);  // reads the ledger
  ~FaultInjector();

  // False if the node allows no faults and has none to undo. It then needs no families.
  bool needs_families() const;
  // Returns the actor "chaos". Call it once, before start(). Faults of other families are refused.
  ActorSpec add_families(std::vector<FamilyRow> families);
  // Adopts the faults of the earlier process, and accepts new ones. Call it when the actors run.
  void start();
  // Ends all faults, because the node stops and could not end them later. Blocks until then.
  void stop();
  // Ends the threads and destroys the families. Faults stay as they are, as after a crash.
  void close();

  // Never blocks. The reply lists the faults that the request has found, created or ended.
  void serve(const cluster::FaultRequest& request);
  void describe(cluster::NodeStatus& status) const;
  std::string find_killing_fault(const Uid& pod, const std::string& container,
                                 WallTime ended) const;

 private:
  struct Lane;                              // a family with its thread
  using Faults = std::vector<std::string>;  // as JSON

  Status submit(const cluster::FaultRequest& request);
  Result<live::Fault> accept(Lane& lane, live::Fault fault, const cluster::FaultRequest& request,
                             uint64_t stops);
  Status end(const cluster::FaultRequest& request);
  Result<Faults> report_ended(const std::vector<std::string>& uids, bool remove);

  // These run on the lane's thread.
  void advance_all(Lane& lane);
  void advance(Lane& lane, const std::string& name);
  void start_step(LedgerEntry& record, Step step);
  void finish_step(LedgerEntry& record, Step step, const Status& result);

  // These need the lock.
  Lane* lane_of(live::FaultFamily family) const REQUIRES(mutex_);
  Result<std::vector<LedgerEntry*>> select(const cluster::FaultRequest& request) REQUIRES(mutex_);
  void save(const LedgerEntry& record);
  void forget_expired() REQUIRES(mutex_);

  const InjectorSetup setup_;
  const LedgerFiles files_;
  // No family is called and no reply is answered while it is held.
  mutable Mutex mutex_;
  Ledger ledger_ GUARDED_BY(mutex_);
  chaos::SavedStop last_stop_ GUARDED_BY(mutex_);
  uint64_t stops_ GUARDED_BY(mutex_) = 0;  // requests to end all faults
  std::vector<std::unique_ptr<Lane>> lanes_ GUARDED_BY(mutex_);
  bool running_ GUARDED_BY(mutex_) = false;
  size_t waiting_requests_ GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::chaos
