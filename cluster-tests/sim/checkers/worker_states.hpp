#pragma once
// WorkerStates checks each state that a worker reaches. Pure.
//
//   worker_has_its_set       the state equals feed::visible_set() of a replica at the same index
//   worker_has_no_more       it contains no foreign Secret or whole pod, nor other private objects
//   worker_never_goes_back   within one process

#include <map>

#include "actors/cluster/rules/member.hpp"
#include "cluster-tests/sim/checkers/shared.hpp"
#include "storage/objects/view.hpp"

namespace shoal::sim {

class WorkerStates {
 public:
  explicit WorkerStates(Violations& violations) : violations_(violations) {}

  // Report each state of a replica before a worker can get it.
  void replica_has(const store::Snapshot& state) { states_.emplace(state.applied(), state); }
  void worker_started(const NodeName& worker) { last_.erase(worker); }
  void worker_has(const cluster::Member& worker, const store::Snapshot& state);

 private:
  std::string difference(const cluster::Member& worker, const store::Snapshot& state) const;
  std::string forbidden_object(const NodeName& worker, const store::Snapshot& state) const;

  Violations& violations_;
  std::shared_ptr<objects::Cache> cache_ = std::make_shared<objects::Cache>();
  std::map<LogIndex, store::Snapshot> states_;
  std::map<NodeName, LogIndex> last_;
};

}  // namespace shoal::sim
