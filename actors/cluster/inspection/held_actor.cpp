#include "actors/cluster/inspection/held_actor.hpp"

#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

constexpr Duration check_every = std::chrono::milliseconds(500);

}  // namespace

Status HeldActor::start() {
  reconcile();
  return {};
}

void HeldActor::on(const CheckPositions&) {
  reconcile();
}

void HeldActor::check_later() {
  context().later(check_every, [this] { reconcile(); }, "reconcile");
}

// The configuration must be taken from the log. The one in the state is from the time when the
// replica stopped.
void HeldActor::reconcile() {
  const auto held = cluster_->setup.disk->held_at();
  if (!held) {
    cluster_->readable = false;
    log_info("held_no_more");
    return;
  }
  cluster_->setup.raft.send_unbounded(replica::GetStatus{
      reply_here<raft::RaftStatus>(status_deadline, [this, held](Result<raft::RaftStatus> status) {
        if (!status.ok()) return check_later();
        ask_positions(cluster_, held,
                      [back = context().reentry(), this, held,
                       group = status->membership](std::vector<ReplicaPosition> reachable) {
                        back.post(
                            [this, held, group, reachable = std::move(reachable)] {
                              judge(held, reachable, group);
                            },
                            "standing");
                      });
      })});
}

void HeldActor::judge(LogIndex held, const std::vector<ReplicaPosition>& reachable,
                      const raft::Membership& group) {
  const auto verdict = decide_held(cluster_->name(), reachable, group);
  cluster_->readable = verdict.readable;
  if (verdict.rebuild && cluster_->setup.rebuild)
    return cluster_->setup.rebuild("entry " + std::to_string(held.value) +
                                   " kills this replica, and " + *verdict.applied_by +
                                   " has applied it");
  check_later();
}

}  // namespace shoal::cluster
