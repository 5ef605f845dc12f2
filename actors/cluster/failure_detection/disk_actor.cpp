#include "actors/cluster/failure_detection/disk_actor.hpp"

namespace shoal::cluster {
namespace {

using disk_pressure::DiskState;

constexpr Duration disk_look_soon = std::chrono::milliseconds(200);  // while a disk is almost full
constexpr Duration disk_look_seldom = std::chrono::seconds(2);
constexpr Duration free_disk_space_every = std::chrono::seconds(2);

}  // namespace

DiskActor::DiskActor(Context& context, CorePtr core)
    : Actor(context),
      core_(std::move(core)),
      rounds_(context, disk_look_soon, disk_look_seldom, [this] { look(); }) {}

Status DiskActor::start() {
  if (core_->setup.disk_space) rounds_.begin();
  return {};
}

void DiskActor::on(const LookAtDisks&) {
  if (core_->setup.disk_space) look();
}

void DiskActor::look() {
  look_at_own();
  if (!core_->disks.any_low()) return conclude({});
  rounds_.soon();
  if (std::exchange(asking_, true)) return;
  core_->setup.raft.send_unbounded(replica::GetStatus{
      reply_here<raft::RaftStatus>(status_deadline, [this](Result<raft::RaftStatus> status) {
        asking_ = false;
        if (status.ok()) judge(*status);
      })});
}

void DiskActor::look_at_own() {
  const auto& limits = core_->setup.disk_limits;
  const auto before = core_->disks.said()[core_->name()];
  DiskReport now;
  now.space = core_->setup.disk_space();
  now.state = disk_pressure::state_of(now.space, limits, before.state);
  now.needed = limits.soft.of(now.space.size);
  if (now.state != DiskState::ok && context().now() >= free_disk_space_next_) {
    free_disk_space_next_ = context().now() + free_disk_space_every;
    core_->setup.disk->free_disk_space();
  }
  const bool news = core_->disks.note(core_->name(), now);
  if (news) {
    core_->setup.log("event=disk_room state=" + std::string(disk_pressure::to_string(now.state)) +
                     " free_bytes=" + std::to_string(now.space.free) +
                     " needed_bytes=" + std::to_string(now.needed));
  }
  // If a disk is almost full, changes of its free space are reported, too.
  if (!news && (now.state == DiskState::ok || now == before)) return;
  const auto members = core_->directory.members();
  for (const auto& [name, member] : *members) core_->send_disk_report(name);
}

void DiskActor::judge(const raft::RaftStatus& status) {
  DiskReports reports{core_->name(), status.leader, status.membership, core_->disks.said(), {}};
  const auto members = core_->directory.members();
  for (const auto& [name, member] : *members)
    if (core_->is_up(name)) reports.reached.insert(name);
  conclude(decide_disk(*members, reports));
}

void DiskActor::conclude(const DiskDecision& decision) {
  core_->disks.conclude(decision.full_disks);
  const auto before = std::exchange(yielded_leadership_, decision.yields_leadership);
  if (before.value_or(false) != decision.yields_leadership)
    core_->setup.log(std::string("event=disk_gives_way is=") +
                     (decision.yields_leadership ? "true" : "false"));
  // Repeated while it is true, because RaftActor may have been restarted.
  if (decision.yields_leadership || before != false)
    core_->setup.raft.send_unbounded(replica::Stalled{decision.yields_leadership});
}

}  // namespace shoal::cluster
