#pragma once
// FailureDetectorActor decides on the leader which members are dead (rules/death.hpp) or stalled
// (rules/stall.hpp), and updates the member records and the Node objects accordingly
// (rules/node_liveness.hpp). Every round starts from the replicated state, so it also repairs what
// earlier leaders or clients have left. Each transaction concerns one member and its Nodes, and has
// the term in which it was decided as a precondition.
//
// The rounds run on every replica, because a node that becomes leader must know when it was paused.
// They also collect the reports for PeerComparison, and time them for RoundTrips. The leader
// records wrong clocks, and hands over if its own clock is wrong, if its own disk is slow, or if it
// is outside the majority's zone.

#include <map>

#include "actors/cluster/context/check_timer.hpp"
#include "actors/cluster/context/cluster_context.hpp"
#include "actors/cluster/rules/cluster_actors.capnp.hpp"
#include "actors/cluster/rules/majority_zone.hpp"
#include "actors/cluster/rules/node_liveness.hpp"
#include "actors/cluster/rules/planned_restart.hpp"
#include "actors/cluster/rules/stall.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::cluster {

class FailureDetectorActor final : public Actor<FailureDetectorActor, FailureDetectorMail> {
 public:
  FailureDetectorActor(Context& context, ClusterContextPtr cluster);
  Status start() override;
  void on(const CheckLiveness& m);

 private:
  enum class Verdict : uint8_t { none, dead, back, not_member };
  // The recent transactions about one member.
  struct Writes {
    bool in_flight = false;
    bool failed = false;  // the last transaction has failed
    MonoTime ended{};
    Duration backoff{};  // before the next one that only corrects Nodes
  };
  // The observations of this node as the leader of one term, since its last pause.
  struct LeaderState {
    Term term;
    ObservingLeader leader;
    StallDetector stalls;
    PlannedRestarts restarts = PlannedRestarts();
    std::map<NodeName, Writes> writes = {};
    std::map<NodeName, MonoTime> asked = {};
    // Since when the clock of a member has got another verdict than its record has.
    std::map<NodeName, MonoTime> clock_changes = {};
    MonoTime handed_over{};
    MonoTime probed{};
  };

  void reconcile();
  void take_status(const raft::RaftStatus& status);
  void judge();
  void collect_reports();
  Duration report_gap_of(const Member& member) const;
  void judge_clocks(Members& wanted);
  void yield_to_better_voter(const Members& members, const std::vector<NodeName>& keeping_up);
  void yield_to_majority_zone(const Members& members, const Observations& seen,
                              std::vector<NodeName> keeping_up, const DeathRules& rules);
  void ask(const NodeName& name);
  void probe_disks();
  void hand_over(const Members& members, const std::vector<NodeName>& keeping_up);
  void reconcile(const objects::View& view, const Members& stored, const Members& wanted,
                 const std::set<NodeName>& expired_restarts);
  void write(const objects::View& view, const NodeName& host, const Member* stored,
             const Member* wanted, OutdatedNodes outdated);
  void propose(const NodeName& host, log::Transaction transaction, Verdict verdict);
  static void log_verdict(const NodeName& host, Verdict verdict);

  ClusterContextPtr cluster_;
  std::shared_ptr<objects::Cache> cache_;
  NodeLiveness nodes_;
  FlapDamping flaps_;
  ZoneHandover zone_handover_;
  std::optional<LeaderState> leader_state_;
  std::map<NodeName, MonoTime> reports_asked_;  // when each member was last asked for its report
  bool own_clock_ok_ = true;                    // as last logged
  MonoTime yields_again_{};  // it outlasts the term, so that leadership cannot circle quickly
  bool asking_raft_ = false;
  CheckTimer rounds_;
};

}  // namespace shoal::cluster
