#include "cluster-tests/sim/harness/sim_process.hpp"

#include <algorithm>

#include "storage/engine/discarding/discarding_engine.hpp"

namespace shoal::sim {
namespace {

constexpr uint64_t flush_due =
    24 << 10;                          // so that a run has many flushes, and replays after crashes
constexpr uint64_t entries_kept = 10;  // so that a node that was away needs a snapshot
constexpr uint64_t sim_disk_bytes = uint64_t{1} << 40;

// Reports the membership that Raft uses, and passes everything on.
class WatchedMachine final : public replica::StateMachine {
 public:
  using OnApplied = std::function<void(const std::vector<raft::Entry>&, const raft::SnapshotMeta&)>;
  WatchedMachine(replica::StateMachine& machine, OnApplied on_applied)
      : machine_(machine), on_applied_(std::move(on_applied)) {}
  void began(uint64_t generation, raft::SnapshotMeta membership) override {
    on_applied_({}, membership);
    machine_.began(generation, std::move(membership));
  }
  void apply(uint64_t generation, std::vector<raft::Entry> entries, raft::SnapshotMeta membership,
             std::function<void(LogIndex)> done) override {
    on_applied_(entries, membership);
    machine_.apply(generation, std::move(entries), std::move(membership), std::move(done));
  }
  void seek_skip(uint64_t generation, LogIndex readable, std::function<void(bool)> done) override {
    machine_.seek_skip(generation, readable, std::move(done));
  }

 private:
  replica::StateMachine& machine_;
  OnApplied on_applied_;
};

options::Options options_of_member(const cluster::Member& self) {
  options::Options options;
  options.name = self.name;
  options.advertise = self.host;
  options.zone = self.zone;
  options.witness = self.witness;
  options.pod_cidr = self.pod_cidr;
  options.runtime = options::RuntimeChoice::simulated;
  return options;
}

}  // namespace

Status SimProcess::start() {
  SHOAL_ASSIGN(node_, daemon::Node::start(options_of_member(machine_.self()), *this));
  if (machine_.self().witness) return {};  // it has no state to check
  // No actor has run yet, so the checkers miss nothing.
  node::State& state = *parts().state;
  state.on_applied(std::bind_front(&SimNode::applied, &machine_));
  state.on_replaced(std::bind_front(&SimNode::replaced, &machine_));
  return {};
}

// The actors end one by one, but the checkers must not hear of a process that was killed.
SimProcess::~SimProcess() {
  dead_ = true;
  node_.reset();
}

replica::LeaderRoute& SimProcess::leader_route(cluster::Cluster& cluster) {
  route_ = &cluster;
  return *this;
}

void SimProcess::leader_changed(const replica::LeaderChanged& change) {
  route_->leader_changed(change);
  if (!dead_ && change.self) machine_.parts_.events.led(machine_.name(), change.term);
}

daemon::Tuning SimProcess::tuning() const {
  return {.hash_every = 64, .spread_after = 2s, .raft_cache_bytes = 2 << 10};
}

SystemOptions SimProcess::system_options() {
  SystemOptions options;
  options.deterministic = true;
  options.on_crash = [this](const CrashReport& report) {
    if (!dead_) machine_.parts_.events.crashed(machine_.name(), report);
  };
  return options;
}

cluster::Identity SimProcess::identity() const {
  cluster::Identity identity;
  identity.known = machine_.known_;
  identity.key.pin = machine_.self().pin;
  if (!machine_.worker()) identity.secrets.data_key = cluster_data_key;
  identity.secrets.ca_certificate_pem = "simulated";
  // A sole founder writes its own record, as in shoald. The administrator registers several.
  if (machine_.founder_ && machine_.parts_.first.size() == 1)
    identity.first_membership.voters = {machine_.id()};
  return identity;
}

std::unique_ptr<SimExecutor> SimProcess::make_executor() const {
  return std::make_unique<SimExecutor>(*machine_.parts_.loop, machine_.random_, machine_.speed_);
}

Result<std::unique_ptr<node::State>> SimProcess::open_state(metrics::Registry&) {
  const auto engine_of = [this](engine::MemoryDisk& device) -> std::unique_ptr<engine::Engine> {
    return machine_.worker() ? engine::make_discarding_engine() : device.open();
  };
  node::StateParts parts{.identity = identity(), .self = machine_.self()};
  replica::DiskParts& disk = parts.disk;
  auto log_engine = engine_of(machine_.log_disk());
  parts.log_engine = log_engine.get();
  SHOAL_ASSIGN(disk.log, log::LogStore::open(std::move(log_engine), machine_.id()));
  auto state_engine = engine_of(machine_.state_disk());
  parts.state_engine = state_engine.get();
  disk.state = std::make_unique<store::StateStore>(std::move(state_engine));
  auto& voters = disk.first_membership.voters;
  if (machine_.founder_)
    for (const auto& [name, member] : machine_.parts_.first) {
      voters.push_back(member.id);
      if (member.witness) disk.first_membership.witnesses.push_back(member.id);
    }
  std::sort(voters.begin(), voters.end());
  disk.witness = machine_.self().witness;
  disk.flush_due_bytes = flush_due;
  disk.log_kept.entries = entries_kept;
  disk.levels = machine_.self().levels();
  disk.on_fault = std::bind_front(&SimNode::fault, &machine_);
  auto log_executor = make_executor();
  log_executor_ = log_executor.get();
  parts.log_executor = std::move(log_executor);
  parts.apply_executor = make_executor();
  parts.flush_executor = make_executor();
  parts.scrub_executor = make_executor();
  return node::State::open(std::move(parts));
}

replica::StateMachine& SimProcess::state_machine(replica::Disk& disk) {
  watched_machine_ = std::make_unique<WatchedMachine>(
      disk, [this](const std::vector<raft::Entry>& entries, const raft::SnapshotMeta& meta) {
        if (!dead_) machine_.parts_.events.membership(machine_.name(), entries, meta);
      });
  return *watched_machine_;
}

// A simulated disk fills up without a warning: its engine refuses writes.
disk_pressure::DiskSpace SimProcess::disk_space() const {
  return {sim_disk_bytes, sim_disk_bytes};
}

void SimProcess::set_links(cluster::ClusterSetup& setup) {
  setup.make_links = [this](LinkCallbacks callbacks) -> Result<std::unique_ptr<Links>> {
    return std::unique_ptr<Links>(
        machine_.parts_.network->open(machine_.name(), std::move(callbacks)));
  };
  setup.make_snapshot_reader = [this] { return make_executor(); };
}

}  // namespace shoal::sim
