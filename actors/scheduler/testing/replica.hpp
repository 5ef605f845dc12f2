#pragma once
// Replica is a store for tests of SchedulerActor. Transactions that the scheduler proposes wait
// until the test commits them, in any order, or loses them. Not thread safe.

#include <memory>
#include <string>
#include <vector>

#include "actors/scheduler/runner/scheduler_actor.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/store.hpp"

namespace shoal::scheduler::testing {

class Replica : public objects::LocalReplica {
 public:
  Replica();

  std::shared_ptr<SchedulerSetup> setup();
  objects::View view() const override { return {store_.snapshot(), cache_}; }
  Result<store::Changes> changes_of(const store::ResourceFilter& wanted, Revision after,
                                    size_t examined_max) const override;
  const store::Store& store() const { return store_; }

  // These functions write as another client, each in one transaction. `words` are lines as in
  // notation.hpp.
  void node(std::string_view words);
  void pod(std::string_view words);
  void object(std::string_view words);
  void remove_pod(const std::string& name);
  store::Outcome commit(log::Transaction transaction);

  // Transactions proposed by the scheduler that have no outcome yet.
  size_t waiting() const { return waiting_.size(); }
  const log::Transaction& peek(size_t at) const { return waiting_[at].transaction; }
  store::Outcome commit_waiting(size_t at = 0);
  void commit_all_waiting();
  // Tells the scheduler that the outcome is unknown. The returned transaction may still be
  // committed with commit().
  log::Transaction lose(size_t at = 0);

  std::string node_of(const std::string& pod) const;  // empty if it is not bound

  bool hosts = true;
  bool history_is_gone = false;
  std::vector<PodReport> reports;

 private:
  struct Waiting {
    log::Transaction transaction;
    Reply<store::Outcome> reply;
  };
  void put(const schema::Kind& kind, const schema::Box& box, const NodeName& touched);

  store::Store store_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  std::vector<Waiting> waiting_;
  uint64_t sequence_ = 0;
};

}  // namespace shoal::scheduler::testing
