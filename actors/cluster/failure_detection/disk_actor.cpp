#include "actors/cluster/failure_detection/disk_actor.hpp"

#include "schema/base/log/logging.hpp"

namespace shoal::cluster {
namespace {

using disk_pressure::DiskState;

constexpr Duration disk_check_soon = std::chrono::milliseconds(200);  // while a disk is almost full
constexpr Duration disk_check_seldom = std::chrono::seconds(2);
constexpr Duration free_disk_space_every = std::chrono::seconds(2);

}  // namespace

DiskActor::DiskActor(Context& context, ClusterContextPtr cluster)
    : Actor(context),
      cluster_(std::move(cluster)),
      rounds_(context, disk_check_soon, disk_check_seldom, [this] { reconcile(); }) {}

Status DiskActor::start() {
  if (cluster_->setup.disk_space) rounds_.begin();
  return {};
}

void DiskActor::on(const CheckDisks&) {
  if (cluster_->setup.disk_space) reconcile();
}

void DiskActor::reconcile() {
  check_own();
  if (cluster_->worker()) return;  // its disk does not concern the state
  if (!cluster_->disks.any_low()) return conclude({});
  rounds_.soon();
  if (asking_) return;
  asking_ = true;
  cluster_->setup.raft.send_unbounded(replica::GetStatus{
      reply_here<raft::RaftStatus>(status_deadline, [this](Result<raft::RaftStatus> status) {
        asking_ = false;
        if (status.ok()) judge(*status);
      })});
}

void DiskActor::check_own() {
  const auto& limits = cluster_->setup.disk_limits;
  const auto before = cluster_->disks.reported()[cluster_->name()];
  DiskReport now;
  now.space = cluster_->setup.disk_space();
  now.state = disk_pressure::state_of(now.space, limits, before.state);
  now.needed = limits.soft.of(now.space.size);
  if (now.state != DiskState::ok && cleanups_.once_per(context().now(), free_disk_space_every))
    cluster_->setup.disk->free_disk_space();
  const bool news = cluster_->disks.note(cluster_->name(), now);
  if (now.state != before.state) {
    log_info("disk_room", {{"state", disk_pressure::to_string(now.state)},
                           {"free_bytes", now.space.free},
                           {"needed_bytes", now.needed}});
  }
  // If a disk is almost full, changes of its free space are reported, too.
  if (!news && (now.state == DiskState::ok || now == before)) return;
  const auto members = cluster_->directory.group();
  for (const auto& [name, member] : *members) cluster_->send_disk_report(name);
}

void DiskActor::judge(const raft::RaftStatus& status) {
  DiskReports reports{
      cluster_->name(), status.leader, status.membership, cluster_->disks.reported(), {}};
  const auto members = cluster_->directory.group();
  for (const auto& [name, member] : *members)
    if (cluster_->is_up(name)) reports.reached.insert(name);
  conclude(decide_disk(*members, reports));
}

void DiskActor::conclude(const DiskDecision& decision) {
  cluster_->disks.conclude(decision.full_disks);
  const auto before = std::exchange(yielded_leadership_, decision.yields_leadership);
  if (before.value_or(false) != decision.yields_leadership)
    log_info("disk_gives_way", {{"is", decision.yields_leadership}});
  // Repeated while it is true, because RaftActor may have been restarted.
  if (decision.yields_leadership || before != false)
    cluster_->setup.raft.send_unbounded(replica::Stalled{decision.yields_leadership});
}

}  // namespace shoal::cluster
