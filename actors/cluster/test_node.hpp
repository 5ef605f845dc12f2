#pragma once
// A complete member in the process of a test, with disks in memory, real threads, and real links
// over loopback.

#include <gtest/gtest.h>
#include <stdlib.h>
#include <unistd.h>

#include <atomic>
#include <chrono>
#include <filesystem>
#include <future>
#include <thread>

#include "actors/cluster/context/cluster.hpp"
#include "actors/cluster/rules/join.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "actors/runtime/supervision/supervisor.hpp"
#include "actors/runtime/supervision/system.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/mutex.hpp"
#include "storage/engine/fault/faulty_disk.hpp"
#include "storage/engine/memory_engine.hpp"
#include "storage/log/directory/version_file.hpp"
#include "storage/replica/applied_gate.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {

inline constexpr uint64_t test_hash_every = 16;

// Returns true as soon as `what` returns true, or false after `timeout`.
// The limit is generous because snapshots are sent at a low priority, which is slow on a busy
// machine.
inline bool eventually(const std::function<bool()>& what, Duration timeout = 90s) {
  auto until = std::chrono::steady_clock::now() + timeout;
  while (!what()) {
    if (std::chrono::steady_clock::now() > until) return false;
    std::this_thread::sleep_for(2ms);  // the interval between two checks
  }
  return true;
}

// The parts of a member that survive a restart of its process: disks and data directory.
struct TestMachine {
  explicit TestMachine(NodeName n) : name(std::move(n)) {
    std::string path = "/tmp/shoal-cluster-test-XXXXXX";
    EXPECT_NE(mkdtemp(path.data()), nullptr);
    data_dir = path;
  }
  ~TestMachine() {
    for (const int socket : port_reservations) close(socket);
    std::filesystem::remove_all(data_dir);
  }
  // Deletes the disks but keeps identity/.
  void wipe() {
    log = std::make_unique<engine::MemoryDisk>(engine::Durability::log);
    state = std::make_unique<engine::MemoryDisk>(engine::Durability::state);
    std::filesystem::remove(data_dir + "/apply.page");
    Lock lock(mutex);
    rebuild.clear();
  }

  NodeName name;
  std::string data_dir;
  std::unique_ptr<engine::MemoryDisk> log =
      std::make_unique<engine::MemoryDisk>(engine::Durability::log);
  std::unique_ptr<engine::MemoryDisk> state =
      std::make_unique<engine::MemoryDisk>(engine::Durability::state);
  engine::FaultyDisk log_faults;
  // Bound but not listening: while the node is down, the kernel gives its port to no other socket.
  std::vector<int> port_reservations;
  uint16_t port = 0;   // the port of its last start
  log::Levels levels;  // the feature levels of the program at its next start
  std::string zone;
  size_t flush_due = store::flush_due_bytes;
  std::atomic<uint64_t> free_mib{800};  // free space on its disk of 1000 MiB
  const std::shared_ptr<HostedShards> shards = std::make_shared<HostedShards>(
      std::vector<std::string>{"a-0", "a-1", "b-0", "b-1", "c-0", "c-1"});
  std::vector<std::string> shards_hosted() {
    auto hosted = shards->all();
    std::erase_if(hosted, [&](const std::string& shard) { return !shards->has(shard); });
    return hosted;
  }
  // Simulates that this many processes have crashed while applying this entry.
  void blame(LogIndex index, uint32_t deaths = replica::apply_deaths_max) {
    for (; deaths > 0; --deaths) page()->begin(index);
  }
  std::unique_ptr<replica::ApplyPage> page() {
    auto page = replica::ApplyPage::open(data_dir + "/apply.page", 1);
    EXPECT_TRUE(page.ok()) << page.status().to_string();
    return page.ok() ? std::move(*page) : nullptr;
  }
  // Returns why the state must be rebuilt, or an empty string if it need not.
  std::string rebuild_asked() {
    Lock lock(mutex);
    return rebuild;
  }
  // Whether any node has logged a line with this text since this machine was created.
  bool reported(const std::string& text) {
    Lock lock(mutex);
    return std::any_of(lines.begin(), lines.end(),
                       [&](const auto& line) { return line.find(text) != std::string::npos; });
  }
  Mutex mutex;
  std::string rebuild GUARDED_BY(mutex);
  std::vector<std::string> lines GUARDED_BY(mutex);
  LogListener listener{[this](std::string_view line) {
    Lock lock(mutex);
    lines.emplace_back(line);
    if (name == "n1" && getenv("SHOW")) fprintf(stderr, "%s\n", lines.back().c_str());
  }};
};

class TestNode {
 public:
  // Creates a cluster, or joins the cluster of `at`.
  explicit TestNode(TestMachine& machine, const TestNode* at = nullptr, std::string token = "")
      : machine_(machine) {
    entered = log::check_directory(machine.data_dir, machine.levels);
    if (!entered.ok()) return;
    auto log = log::LogStore::open(machine.log_faults.wrap(machine.log->open()), {next_id()});
    EntryOptions entry;
    entry.data_dir = machine.data_dir;
    entry.self = {machine.name, (*log)->state().member, {}, "127.0.0.1", free_port()};
    entry.self.api = machine.name + ":6443";
    entry.self.set_levels(machine.levels);
    entry.self.zone = machine.zone;
    entry.init = !at;
    entry.token = std::move(token);
    entry.timeout = 5s;
    if (at) entry.join = {"", "127.0.0.1", at->cluster->port()};
    auto identity = enter_cluster(entry, system_clock());
    entered = identity.status();
    if (!entered.ok()) return;
    start(std::move(*log), std::move(*identity), entry.self);
  }
  ~TestNode() { stop(); }

  // Stops everything: first the links, then the actors.
  void stop() {
    // Otherwise its writer would never end.
    machine_.log_faults.heal();
    if (cluster) cluster->close();
    if (system) system->stop(100ms);
    system.reset();
    if (disk) disk->close();  // jobs of one executor may post jobs to the other
    log_executor.reset();
    apply_executor.reset();
    disk.reset();
    cluster.reset();
  }

  MemberId id() const { return self_.id; }
  bool leads() const { return leadership.leader() == self_.id; }
  std::string value(const std::string& key) const {
    auto object = disk->store().snapshot().get(key);
    return object ? std::string(store::body_of(*object).view()) : "";
  }
  // Puts key=value and waits for the outcome.
  Status put(const std::string& key, const std::string& value,
             log::Encoding encoding = log::Encoding::plain) {
    log::Transaction transaction;
    log::Write write;
    write.key = key;
    write.uid = key;
    write.encoding = encoding;
    write.body = Bytes::copy(value);
    transaction.writes.push_back(std::move(write));
    auto answer = std::make_shared<std::promise<Result<store::Outcome>>>();
    auto future = answer->get_future();
    replica::Propose propose{std::move(transaction), 10s,
                             Reply<store::Outcome>([answer](auto r) { answer->set_value(r); })};
    proposer.send_unbounded(std::move(propose));
    auto outcome = future.get();
    return outcome.ok() ? store::to_status(*outcome) : outcome.status();
  }
  template <class T>
  static Result<T> wait(const std::function<void(Reply<T>)>& ask) {
    auto answer = std::make_shared<std::promise<Result<T>>>();
    auto future = answer->get_future();
    ask(Reply<T>([answer](Result<T> result) { answer->set_value(std::move(result)); }));
    return future.get();
  }
  raft::RaftStatus status() const {
    auto result =
        wait<raft::RaftStatus>([&](auto r) { raft.send_unbounded(replica::GetStatus{r}); });
    return result.ok() ? *result : raft::RaftStatus{};
  }
  std::string token() const {
    auto text = wait<std::string>([&](auto r) { cluster->make_join_token(1h, r); });
    return text.ok() ? *text : "";
  }

  Status entered;
  std::promise<Status> fault;  // a fault of its disk, which would end a real process
  replica::AppliedGate gate;
  std::unique_ptr<Executor> log_executor = make_thread_executor("log");
  std::unique_ptr<Executor> apply_executor = make_thread_executor("apply");
  std::unique_ptr<replica::Disk> disk;
  replica::Leadership leadership;
  Ref<replica::RaftActor::Mail> raft = make_ref<replica::RaftActor>();
  replica::ProposerRef proposer = make_ref<replica::ProposerActor>();
  std::unique_ptr<Cluster> cluster;
  std::unique_ptr<System> system;

 private:
  static uint64_t next_id() {
    static std::atomic<uint64_t> id{100};
    return ++id;
  }
  // Returns the port that was used before, because other members know it. At the first start,
  // returns any free port.
  uint16_t free_port();
  void start(std::unique_ptr<log::LogStore> log, Identity identity, Member self);
  void make_disk(std::unique_ptr<log::LogStore> log, const Identity& identity);
  void make_cluster(Identity identity);
  void ask_rebuild(const std::string& why);
  void run();

  TestMachine& machine_;
  Member self_;
};

}  // namespace shoal::cluster
