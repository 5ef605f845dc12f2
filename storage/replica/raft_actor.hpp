#pragma once
// RaftActor: runs raft::Raft. It converts messages to inputs of Raft and carries out each Ready in
// the order of its fields: it saves, sends, applies and answers. It makes no decisions of its own.
//
// While a write is in progress, it collects transactions; they become one entry of the next write.
// If the actor is killed, transactions that are not yet in the log are lost, and their proposers
// send them again.

#include <deque>
#include <map>
#include <memory>
#include <optional>

#include "schema/actor/actor.hpp"
#include "schema/actor/caller_runs.hpp"
#include "schema/actor/warms_up.hpp"
#include "schema/base/executor.hpp"
#include "storage/replica/interfaces.hpp"
#include "storage/replica/leadership.hpp"
#include "storage/replica/replica.capnp.hpp"

namespace shoal::metrics {
class Registry;
}

namespace shoal::replica {

class PagedReader;
struct RaftMetrics;

struct RaftTiming {
  Duration tick = std::chrono::milliseconds(25);
  int election_ticks = 8;
  int heartbeat_ticks = 2;
  uint32_t evidence_step_ms = 4;  // delay between the ranks of voters in a fast election
  // A fast election repeats its requests after this time, up to twice as long.
  uint32_t election_retry_ms = 10;
  // If a write of the log is in progress and none has finished for this time, the disk counts as
  // stalled. A leader then transfers leadership, and this member does not campaign until a write
  // finishes.
  Duration disk_stall = std::chrono::seconds(1);
};

// The setup of all incarnations. The objects that it points to must outlive the actor.
struct RaftSetup {
  MemberId id;
  RaftTiming timing;
  // Size of the saved entries that Raft keeps in memory for followers.
  size_t cache_bytes_max = 8u << 20;
  LogDisk* disk = nullptr;
  Executor* read_executor = nullptr;  // loads old entries (paged_reader.hpp)
  StateMachine* machine = nullptr;
  PeerSender* peers = nullptr;
  Leadership* leadership = nullptr;
  LeaderRoute* route = nullptr;
  Ref<ProposerMail> proposer;  // null on a witness
  // Creates an entry's payload from encoded transactions, with the leader's timestamp.
  std::function<Bytes(const std::vector<Bytes>& transactions, WallTime now)> make_entry;
  // Gets the time that each write of entries has taken. Called on the disk's executor. May be null.
  std::function<void(Duration)> on_saved;
  metrics::Registry* metrics = nullptr;  // may be null
};

inline constexpr size_t submits_waiting_max_bytes = 32u << 20;
inline constexpr size_t entry_bytes_max = 1u << 20;
// While one write is being synced, the next one collects transactions. With more concurrent writes,
// entries would only become smaller.
inline constexpr size_t writes_under_way_max = 1;
// After an entry with this many transactions, the next one also waits for its commit, at most for
// one tick. Under load, this gives fewer and larger entries, which also carry the commit index.
inline constexpr size_t busy_entry_transactions = 8;

class RaftActor final : public Actor<RaftActor, RaftMail>, public WarmsUp, public RunsOnCaller {
 public:
  RaftActor(Context& context, std::shared_ptr<const RaftSetup> setup);
  ~RaftActor() override;

  Status start() override;
  bool warm() const override;  // the log is open and a leader is known
  // False during an election, in which Raft may read entries from the disk.
  bool may_run_on_caller() const override { return warm() && !opening_; }
  void on(const PeerMessage& m);
  void on(const Submit& m);
  void on(const ReadIndex& m);
  void on(const ChangeMembers& m);
  void on(const TransferLeadership& m);
  void on(const GetStatus& m);
  void on(const PeerRefused& m);
  void on(const PeerReached& m);
  void on(const PeerBusy& m);
  void on(const PeerUnreachable& m);
  void on(const SnapshotReport& m);
  void on(const Stalled& m);
  void on(const LogOpened& m);
  void on(const Tick& m);
  void on(const ElectionTimer& m);
  void on(const LogSaved& m);
  void on(const EntriesApplied& m);
  void on(const PageLoaded& m);
  void on(const SkipSought& m);

 private:
  raft::Config config();
  bool awake();  // false: the disk is not open yet
  void follow_distance();
  void pass_time(int ticks_max);
  MonoTime repeat_until() const;
  void repeat_heartbeats(std::vector<raft::RepeatedHeartbeat> repeated_heartbeats);
  void wake_in_time();
  bool may_propose() const;
  void flush_submits();
  void drop_submits();
  void drain();  // carries out all pending Readys
  void seek_skip();
  void carry_out(raft::Ready ready);
  void write(raft::Save save, std::vector<raft::Message> after);
  void answer_reads(const std::vector<raft::ReadState>& states);
  void announce(const raft::SoftState& state);
  void update_sole_replica();
  void log_election(const raft::SoftState& state);
  void log_first_commit();
  void measure();

  std::shared_ptr<const RaftSetup> setup_;
  std::shared_ptr<PagedReader> reader_;
  std::shared_ptr<raft::Raft> raft_;  // null until the disk is open
  MonoTime ticked_{};                 // the time up to which Raft has received ticks
  MonoTime waking_{};                 // when the next timer is due
  uint64_t wakings_ = 0;  // the number of timers so far; only the newest one has an effect
  std::vector<MemberId> repeating_;  // members whose heartbeats the transport repeats or answers
  std::deque<Bytes> waiting_;        // submitted, but not yet part of an entry
  size_t waiting_bytes_ = 0;
  size_t writes_under_way_ = 0;
  LogIndex awaited_;                // the next entry waits until this one is committed; 0: none
  raft::SaveToken last_write_ = 0;  // the newest save that was passed to the disk
  raft::SaveToken last_saved_ = 0;
  // Messages that may be sent only after a save, in the order of the saves.
  std::deque<std::pair<raft::SaveToken, std::vector<raft::Message>>> after_;
  std::map<uint64_t, Reply<LogIndex>> reads_;
  uint64_t next_read_ = 1;
  LogIndex sought_;  // for a held replica: the entries up to here were searched for a skip record
  bool seeking_ = false;
  bool refusal_logged_ = false;   // the event was logged since a leader was last known
  bool campaign_logged_ = false;  // the same
  LogIndex opening_;              // the first entry of this leader's term; 0: it is committed
  std::unique_ptr<RaftMetrics> metrics_;  // null: no metrics
};

}  // namespace shoal::replica
