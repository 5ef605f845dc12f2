#pragma once
// Disk: the durable data of a member. It owns the log and the state machine, and implements the
// interfaces LogDisk and StateMachine for the Raft actor. The log and the state machine each have
// their own executor. A Disk outlives the incarnations of the actor, and only a Disk changes the
// replicated state.
//
// Snapshots: Raft can always offer a snapshot at the applied index. Its content is read from an
// export. A snapshot that this member receives is stored next to the current state, and decoded,
// until Raft installs it or no longer needs it. Installing a snapshot first replaces the state and
// then the log. If a crash interrupts this, the next start finishes it.
//
// Threads: the Raft actor calls the functions of LogDisk and StateMachine. Any thread may call
// store(), export_snapshot() and stage().

#include <atomic>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "schema/base/executor.hpp"
#include "schema/base/mutex.hpp"
#include "storage/log/log_store.hpp"
#include "storage/replica/apply_page.hpp"
#include "storage/replica/interfaces.hpp"
#include "storage/replica/log_tail.hpp"
#include "storage/store/state_store.hpp"

namespace shoal::replica {

// Entries are applied in steps of this size; readers see each step at once.
inline constexpr size_t unseen_bytes_max = 1u << 20;

// No new snapshot is received while this many wait for their installation. Each of them holds a
// whole state in memory.
inline constexpr size_t snapshots_waiting_max = 2;

// How much of the log is kept after the state was flushed, so that a follower that was disconnected
// for a moment needs no snapshot: this many entries or bytes, whichever is less, and up to one step
// more.
struct LogKept {
  uint64_t entries = 50'000;
  size_t bytes = 512u << 20;
  size_t step_bytes = 64u << 20;
  size_t short_bytes = 64u << 20;  // replaces `bytes` while the disk is low on space

  static LogKept of(size_t bytes) { return {50'000, bytes, bytes / 8, bytes / 8}; }
};

// The limits of a witness, which has no state whose flushes could trigger a truncation.
inline constexpr LogKept witness_log_kept{UINT64_MAX, 32u << 20, 32u << 20, 8u << 20};

struct DiskParts {
  std::unique_ptr<log::LogStore> log;
  std::unique_ptr<store::StateStore> state;
  Executor* log_executor = nullptr;
  Executor* apply_executor = nullptr;
  Executor* flush_executor = nullptr;  // null: the applier waits until each flush is finished
  // The membership at the beginning of a log that starts at 1: the first member of a group names
  // itself; a member that joins has an empty membership.
  raft::Membership first_membership;
  LogKept log_kept;
  // The state is flushed when this many bytes are not yet durable.
  size_t flush_due_bytes = store::flush_due_bytes;
  // The feature levels that this program knows. create() fails if the state has another level. If
  // the cluster rises to an unknown level later, the disk reports an error (forbidden).
  log::Levels levels;
  // Called with the cluster's feature level at the start and whenever it rises, before anything of
  // that level is written.
  std::function<Status(uint32_t level)> on_level;
  // This member is a witness: it saves log entries but applies none, so its state consists only of
  // the applied index.
  bool witness = false;
  // Records which entry is being applied, so that the next process knows which one caused a crash.
  // May be null.
  std::unique_ptr<ApplyPage> page;
  // For tests: called before an entry is applied, at a point where ApplyPage attributes a crash to
  // it. Not called for skipped entries. May be null.
  std::function<void(const raft::Entry&)> before_apply;
  // Called on the applier's executor after readers of store() can see the changes.
  std::function<void(const store::Applied&)> on_applied;
  // Called after a snapshot replaced the state. The entries that it contains were not reported to
  // on_applied.
  std::function<void()> on_replaced;
  // Called once, on any thread, after a final error: an engine failed, its data is damaged, or the
  // cluster decided to skip an entry that this member has already applied (then engine::is_damaged
  // is true). The process must end, and the next one opens both databases again or rebuilds them.
  std::function<void(const Status&)> on_fault;
  // Called when an export of a snapshot found damaged data. This member still has the whole state
  // in memory and may continue, but it cannot send snapshots. May be null.
  std::function<void(const Status&)> on_damage;
};

class Disk final : public LogDisk, public StateMachine {
 public:
  // Loads the state. The log is read when the Raft actor opens it.
  static Result<std::unique_ptr<Disk>> create(DiskParts parts);
  ~Disk() override;

  const store::Store& store() const { return store_; }
  const log::LogStore& log() const { return *parts_.log; }
  const store::StateStore& state() const { return *parts_.state; }
  // True if the log begins after the last entry that the state contained when create() was called:
  // the state was lost or is an old copy. The state must then come from another member.
  bool state_missing() const { return state_missing_; }
  // Writes everything that was applied to disk and blocks until it is durable. For a graceful stop,
  // after the actors have ended. Entries that they have passed to the applier are applied first.
  Status flush();
  // Takes one step to free space on a disk that is almost full. It first truncates the log and
  // shrinks its files, which needs the least temporary space, and then shrinks the files of the
  // state. Does nothing while a step is running or if nothing can be gained. Thread safe; does not
  // block.
  void free_disk_space();
  // Returns the entry before which this replica is held because it repeatedly crashed the process,
  // or 0. Thread safe.
  LogIndex held_at() const { return {held_at_.load()}; }
  // Whether this replica has skipped the entry or is about to. It is true before the applied index
  // passes the entry. Thread safe.
  bool is_skipping(LogIndex entry) const;
  // Passes no more jobs to the executors, and makes waiting jobs do nothing. Must be called before
  // the executors are destroyed.
  void close() EXCLUDES(posting_mutex_);

  // A consistent copy of the applied state, with its membership. `done` is called on the applier's
  // executor. unavailable: no entry was applied yet.
  struct Exported {
    raft::SnapshotMeta meta;
    std::unique_ptr<store::SnapshotSource> source;
  };
  void export_snapshot(std::function<void(Result<Exported>)> done);

  // Receives one part of a snapshot. Parts must arrive in order; part 0 starts a new snapshot.
  // Blocks for the disk.
  // - conflict: another snapshot is being received, or the same one from another member, which may
  //   have divided it differently.
  // - bad_request: the part is out of order or damaged.
  // - unavailable: part 0 has arrived while snapshots_waiting_max snapshots wait.
  [[nodiscard]] Status stage(MemberId source, const raft::SnapshotMeta& meta, uint64_t number,
                             const Bytes& bytes);
  // The member whose snapshot is being received or waits to be installed; 0: none.
  MemberId receiving_from() const;

  // On a worker: applies a batch, and writes nothing. `done` is called on the applier's executor,
  // unless the generation has ended or the batch has a feature level that this program lacks.
  void apply_batch(uint64_t generation, std::shared_ptr<const store::Batch> batch,
                   std::function<void()> done);

  void open(uint64_t generation, std::function<void(Result<raft::Start>)> done) override;
  void write(uint64_t generation, raft::Save save, std::function<void(Status)> done) override;
  bool claim_snapshot(const raft::SnapshotMeta& meta) override;
  const raft::LogReader& reader() const override { return *parts_.log; }
  void began(uint64_t generation, raft::SnapshotMeta membership) override;
  void apply(uint64_t generation, std::vector<raft::Entry> entries, raft::SnapshotMeta membership,
             std::function<void(LogIndex)> done) override;
  void seek_skip(uint64_t generation, LogIndex readable,
                 std::function<void(bool found)> done) override;

 private:
  explicit Disk(DiskParts parts) : parts_(std::move(parts)) {}
  raft::Start start_state() const;
  Status check_feature_level(uint32_t level) const;
  static constexpr uint64_t closed = UINT64_MAX;
  struct Staging {
    MemberId source;
    raft::SnapshotMeta meta;
    std::unique_ptr<store::SnapshotSink> sink;
  };
  struct WaitingSave {
    uint64_t generation;
    raft::Save save;
    std::function<void(Status)> done;
    std::shared_ptr<Staging> received;  // the content of save.snapshot
  };
  void post(Executor* to, std::function<void()> job);
  void write_waiting();
  void write_group(std::vector<WaitingSave>& group);
  Status apply_all(const std::vector<raft::Entry>& entries);
  store::Applied apply_one(const raft::Entry& entry, bool ends);
  Status publish_applied(const std::vector<store::Applied>& step);
  void begin_held();
  void hold(LogIndex index) { held_at_.store(index.value); }
  bool find_skip(LogIndex held, LogIndex readable);
  void compact_if_due(const std::vector<raft::Entry>& entries,
                      const raft::SnapshotMeta& membership);
  void begin_flush(LogIndex cut, const raft::SnapshotMeta& membership);
  void end_flush(LogIndex reached, LogIndex cut, const raft::SnapshotMeta& membership);
  bool compact_early();
  void reclaim();
  // The following members are defined in disk_snapshot.cpp.
  Status finish_interrupted_install();
  void offer(const raft::SnapshotMeta& membership, LogIndex index, Term term);
  std::unique_ptr<store::SnapshotSource> report_damage_of(
      std::unique_ptr<store::SnapshotSource> source);
  std::shared_ptr<Staging> take_received(const raft::SnapshotMeta& meta);
  void install(WaitingSave waiting);
  Result<std::unique_ptr<store::SnapshotSink>> content_of(WaitingSave& waiting);
  Status import(WaitingSave& waiting);
  void drop_passed();
  void resume_log(raft::Save save, Status imported, const std::function<void(Status)>& done);
  void on_log(std::function<void()> job);

  void report(const Status& fault);
  bool current(uint64_t generation) const { return generation == generation_.load(); }

  DiskParts parts_;
  store::Store store_;
  std::atomic<uint64_t> generation_{0};
  std::optional<raft::SnapshotMeta> applied_membership_;  // used by the applier
  std::atomic<uint64_t> held_at_{0};
  std::atomic<uint64_t> skips_{0};  // the newest entry that is skipped
  LogIndex sought_;  // used by the applier: the entries up to here were searched for a skip record
  LogTail tail_;     // used by the applier
  mutable Mutex staging_mutex_;
  std::optional<Staging> staging_ GUARDED_BY(staging_mutex_);  // incomplete
  std::optional<Staging> whole_
      GUARDED_BY(staging_mutex_);  // complete; the next complete one replaces it
  std::optional<Staging> claimed_
      GUARDED_BY(staging_mutex_);  // complete; Raft may have decided to install it
  std::vector<std::weak_ptr<Staging>> taken_ GUARDED_BY(staging_mutex_);  // owned by saves
  // Used by the log's executor: while a snapshot is being installed on the applier's executor, jobs
  // for the log wait here in order.
  bool installing_ = false;
  std::deque<std::function<void()>> deferred_;
  // Serializes post() and close(), so that no job is posted after the close. It guards no data,
  // and is recursive because some executors run a job at once.
  RecursiveMutex posting_mutex_;
  Mutex saves_mutex_;
  std::deque<WaitingSave> saves_
      GUARDED_BY(saves_mutex_);  // passed to write() but not yet taken by the log's executor
  std::atomic<bool> flushing_{false};
  std::atomic<bool> freeing_disk_space_{false};
  std::atomic<bool> reported_{false};
  bool state_missing_ = false;
  Status log_fault_;    // used by the log's executor; final
  Status state_fault_;  // used by the applier; final
};

}  // namespace shoal::replica
