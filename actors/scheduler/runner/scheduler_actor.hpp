#pragma once
// SchedulerActor runs the scheduler. It keeps a Cluster and a Queue up to date with the changes of
// the local replica, calls schedule(), and proposes the result. All pods that a round places on one
// node are bound by one transaction. Its precondition is the node's placement sequence, so it is
// refused as a whole if other pods were placed there since. A round ends when all its transactions
// have an outcome. The next round uses a view that includes them, and tries refused pods again.
//
// The actor may be killed at any point. A new incarnation raises the shard's epoch, so transactions
// of its predecessor that are still in flight will be refused. It then starts from a view that
// includes the new epoch. A bound pod is never moved: every binding has the revision of the unbound
// pod as a precondition.

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/scheduler/runner/scheduler.capnp.hpp"
#include "schema/actor/actor.hpp"
#include "schema/actor/warms_up.hpp"
#include "storage/objects/local_replica.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/report.capnp.hpp"
#include "storage/replica/handles.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::scheduler {

using objects::PodReport;

struct Profiles;

struct SchedulerBounds {
  size_t round_pods_max = 500;  // pods tried in one round
  // Maximum number of pods in one transaction. A node has at most one transaction in flight. With
  // pods of 16 kB, this stays well below log::transaction_bytes_max.
  size_t node_pods_max = 200;
  size_t changes_max = 4096;            // changes read in one step
  size_t reports_max = 1024;            // reports of one round; further ones are dropped
  size_t round_refusals_max = 200'000;  // see Inputs::refusals_max
  // The scheduler checks for changes at least this often, so a lost notification costs no more than
  // this delay.
  Duration poll = std::chrono::milliseconds(500);
  Duration outcome_deadline = std::chrono::seconds(45);  // longer than the proposer keeps trying
};

// The parts of the node that the scheduler uses. The functions may be called from any thread and
// must not block. The setup outlives all incarnations.
struct SchedulerSetup {
  NodeName node;  // this node, which hosts the shard
  const objects::LocalReplica* replica = nullptr;
  std::shared_ptr<objects::Cache> cache;
  replica::Proposer propose;
  // Whether this node should host the shard ("scheduler") according to the current placement.
  // Without this function, it always does.
  std::function<bool(std::string_view shard)> hosts;
  Ref<objects::EventsMail> events;  // gets the reports about the pods of a round; may be null
  std::string shard = "scheduler";
  std::shared_ptr<const Profiles> profiles;  // null: only the default profile
  SchedulerBounds bounds;
  metrics::Registry* metrics = nullptr;  // may be null

  objects::View view() const { return replica->view(); }
};

class SchedulerActor final : public Actor<SchedulerActor, SchedulerMail>, public WarmsUp {
 public:
  SchedulerActor(Context& context, std::shared_ptr<const SchedulerSetup> setup);
  ~SchedulerActor() override;
  static store::ResourceFilter watched_resources();  // kinds whose changes the scheduler uses
  Status start() override;
  bool warm() const override;  // it has taken over the shard and read the state, or is not the host
  void on(const Changed& m);
  void on(const RunRound&) { reconcile(); }
  void on(const EpochRaised& m);
  void on(const ProposalEnded& m);

 private:
  struct State;
  void reconcile();
  void check_later(Duration delay);
  void raise_epoch(const objects::View& view);
  void run_round(const objects::View& view);
  void park_failed(const std::vector<std::pair<size_t, Status>>& impossible);
  void propose(size_t position);
  void hand_over_reports();
  void measure(const std::vector<size_t>& pods, const Result<store::Outcome>& outcome);

  std::unique_ptr<State> state_;
};

using SchedulerRef = Ref<SchedulerActor::Mail>;

}  // namespace shoal::scheduler
