#include "cluster-tests/sim/harness/sim_node.hpp"

#include "actors/cluster/rules/worker_roles.hpp"
#include "cluster-tests/sim/harness/sim_process.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/planted/marks.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::sim {
namespace {

constexpr Duration guard_restart = 150ms;  // the time that the guard takes to restart a process
constexpr uint64_t failed_starts_max = 40;
constexpr Duration join_again = 200ms;
constexpr Duration disk_speeds[] = {100us, 200us, 400us, 1ms, 2ms};  // typical, of one job

}  // namespace

SimNode::SimNode(NodeParts parts)
    : parts_(std::move(parts)),
      random_(parts_.seed),
      clock_(*parts_.loop, Duration(static_cast<int64_t>(random_.below(1'000'000'000'000)))),
      disk_typical_(disk_speeds[random_.below(std::size(disk_speeds))]),
      log_disk_(std::make_unique<engine::MemoryDisk>(engine::Durability::log)),
      state_disk_(std::make_unique<engine::MemoryDisk>(engine::Durability::state)) {
  founder_ = joined_ = wanted_ = parts_.first.contains(parts_.self.name);
  known_ = parts_.first;
  heal_disks();
}

void SimNode::heal_disks() {
  speed_ = {.typical = disk_typical_, .paused_until = speed_.paused_until};
}

SimNode::~SimNode() {
  wanted_ = false;
  end();
}

void SimNode::join() {
  if (joining_) return;
  joining_ = true;
  parts_.events.join(self(), [this](Result<cluster::Members> members) {
    joining_ = false;
    if (members.ok()) {
      known_ = std::move(*members);
      joined_ = true;
      return start();
    }
    parts_.loop->after(join_again, [this] { start(); });
  });
}

void SimNode::start() {
  if (process_ || !wanted_) return;
  // After an upgrade, the node restarts with the new program.
  if (life_ > 0) upgrade_program();
  if (!joined_) return join();
  parts_.self = cluster::with_known_role(parts_.self, known_);
  ++life_;
  log_of_the_dead_ = nullptr;
  process_ = std::make_unique<SimProcess>(*this);
  const Status status = process_->start();
  if (status.ok()) {
    failed_starts_ = 0;
    log_info("serving", {{"node", name()}});
    if (self().has_replica()) parts_.events.has_state(self(), store().snapshot());
    return parts_.events.started(name());
  }
  // The guard tries again; a disk that failed once may work.
  process_.reset();
  // As node/daemon/data_directory.hpp: the node comes back as a new member.
  if (engine::is_damaged(status)) lose_disks();
  if (++failed_starts_ > failed_starts_max)
    return parts_.events.cannot_start(name(), status.to_string());
  parts_.loop->after(guard_restart, [this] { start(); });
}

void SimNode::lose_disks() {
  end();
  log_of_the_dead_ = nullptr;
  log_disk_ = std::make_unique<engine::MemoryDisk>(engine::Durability::log);
  state_disk_ = std::make_unique<engine::MemoryDisk>(engine::Durability::state);
  mark(planted::Mark::return_with_empty_disks, joined_ && !worker());
  founder_ = joined_ = false;
  known_.clear();
  // A node with a new log is a new member, because it has forgotten its votes.
  if (!planted::on(planted::Bug::vote_of_wiped_node)) parts_.self.id = {random_.next() | 1};
}

void SimNode::lose_state() {
  state_disk_ = std::make_unique<engine::MemoryDisk>(engine::Durability::state);
}

void SimNode::found_from_disks() {
  founder_ = joined_ = wanted_ = true;
  parts_.first = {{name(), self()}};
  known_.clear();
}

const log::LogStore* SimNode::log_on_disk() {
  if (process_) return &log();
  if (log_of_the_dead_) return log_of_the_dead_.get();
  if (!joined_) return nullptr;  // nothing was written, and opening the log would write
  auto opened = log::LogStore::open(log_disk_->open(), id());
  if (opened.ok()) log_of_the_dead_ = std::move(*opened);
  return log_of_the_dead_.get();
}

bool SimNode::holds(LogIndex index, Term term) {
  const auto* log = log_on_disk();
  return log && (index < log->first_index() || log->term(index) == term);
}

void SimNode::end() {
  auto process = std::move(process_);
  when_applied_.clear();
  process.reset();
  paused_ = false;
  speed_.paused_until = {};
  auto gone = std::exchange(gone_, {});
  for (auto& [id, then] : gone) then();
}

// The write in progress is either torn, or complete but not acknowledged.
void SimNode::lose_power() {
  if (process_ && random_.below(2)) process_->log_executor().run_front();
  parts_.network->silence(name());
  end();
  log_disk_->crash();
  state_disk_->crash();
}

void SimNode::restart(Duration away, bool power) {
  if (!process_) return;
  power ? lose_power() : end();
  parts_.loop->after(away, [this] { start(); });
}

void SimNode::pause(Duration lasting) {
  if (!process_ || paused_) return;
  paused_ = true;
  speed_.paused_until = parts_.loop->now() + lasting;
  parts_.network->silence(name());
  parts_.loop->after(lasting, [this, life = life_] {
    if (life == life_ && paused_) {
      paused_ = false;
      parts_.network->resume(name());
    }
  });
}

// After a disk error, the process ends. The next one opens the disk again.
void SimNode::fault(const Status&) {
  parts_.loop->after(1us, [this, life = life_] {
    if (life == life_ && wanted_) restart(guard_restart, false);
  });
}

// As in node/daemon/data_directory.hpp, the node stops serving its state.
void SimNode::rebuild(const std::string& why) {
  parts_.loop->after(0us, [this, why, life = life_] {
    if (life != life_ || !wanted_ || !process_) return;
    end();
    parts_.events.rebuilt(name(), why);
    lose_disks();
    parts_.loop->after(guard_restart, [this] { start(); });
  });
}

// As exit_to_change_role(): the next process starts with the members that this one has saved.
void SimNode::change_role() {
  parts_.loop->after(0us, [this, life = life_] {
    if (life != life_ || !process_) return;
    known_ = cluster().members();
    restart(guard_restart, false);
  });
}

System& SimNode::system() {
  return *process_->parts().system;
}
const store::Store& SimNode::store() const {
  return process_->parts().state->disk().store();
}
const log::LogStore& SimNode::log() const {
  return process_->parts().state->disk().log();
}
cluster::Cluster& SimNode::cluster() {
  return *process_->parts().cluster;
}
http::Responder& SimNode::api() {
  return *process_->parts().responder;
}
replica::Leadership& SimNode::leadership() {
  return process_->parts().state->leadership();
}
const Ref<replica::RaftActor::Mail>& SimNode::raft() const {
  return process_->parts().raft;
}
const replica::ProposerRef& SimNode::proposer() const {
  return process_->parts().proposer;
}

raft::RaftStatus SimNode::status() {
  auto answer = std::make_shared<raft::RaftStatus>();
  raft().send_unbounded(
      replica::GetStatus{Reply<raft::RaftStatus>([answer](Result<raft::RaftStatus> status) {
        if (status.ok()) *answer = *status;
      })});
  run_ready();
  return *answer;
}

void SimNode::applied(const store::Applied& applied) {
  auto entries = log().entries(applied.index, applied.index.next(), 1);
  raft::Entry entry;
  if (!entries.empty()) entry = entries.front();
  // The store may be ahead, because several entries are applied before the first is reported.
  parts_.loop->trace(applied.state_hash);
  parts_.events.has_state(self(), store().snapshot());
  if (!worker()) parts_.events.applied(name(), entry, applied, applied.state_hash);
  applied_up_to(applied.index);
}

void SimNode::applied_up_to(LogIndex index) {
  while (!when_applied_.empty() && when_applied_.begin()->first <= index) {
    auto then = std::move(when_applied_.begin()->second);
    when_applied_.erase(when_applied_.begin());
    then();
  }
}

void SimNode::replaced() {
  parts_.events.has_state(self(), store().snapshot());
  parts_.events.installed(name(), store());
  applied_up_to(store().applied());
}

void SimNode::when_applied(LogIndex index, std::function<void()> then) {
  if (store().applied() >= index) return then();
  when_applied_.emplace(index, std::move(then));
}

uint64_t SimNode::when_gone(std::function<void()> then) {
  gone_.emplace(next_gone_, std::move(then));
  return next_gone_++;
}

size_t SimNode::run_ready() {
  return process_ && !paused_ ? process_->parts().system->run_ready() : 0;
}

std::optional<Duration> SimNode::next_timer() const {
  if (!process_ || paused_) return std::nullopt;
  auto next = process_->parts().system->next_timer();
  if (!next) return std::nullopt;
  return clock_.simulated(*next);
}

void SimNode::fire_timers() {
  if (process_ && !paused_) process_->parts().system->fire_timers();
}

}  // namespace shoal::sim
