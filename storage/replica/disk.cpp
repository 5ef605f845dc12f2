#include "storage/replica/disk.hpp"

#include <algorithm>
#include <future>
#include <utility>

#include "schema/actor/caller_runs.hpp"
#include "storage/store/batch.hpp"
#include "storage/store/record_entry.hpp"

namespace shoal::replica {
namespace {

// After more transactions, the applier is probably busy, so the proposer runs on another thread.
constexpr size_t few_transactions = 8;

bool writes_skip(const store::Applied& applied) {
  return std::any_of(applied.records.begin(), applied.records.end(), [](const auto& record) {
    return record.key.starts_with(store::record_key::skip);
  });
}

}  // namespace

Result<std::unique_ptr<Disk>> Disk::create(DiskParts parts) {
  std::unique_ptr<Disk> disk(new Disk(std::move(parts)));
  disk->parts_.log->on_unreadable([at = disk.get()](const Status& fault) { at->report(fault); });
  SHOAL_ASSIGN(auto content, disk->parts_.state->load());
  disk->store_.load(std::move(content));
  SHOAL_TRY(disk->check_feature_level(disk->store_.snapshot().feature_level()));
  SHOAL_TRY(disk->finish_interrupted_install());
  for (const auto& [upto, bytes] : disk->parts_.log->take_steps()) {
    disk->tail_.grow(upto, bytes);
    disk->tail_.mark(upto);
  }
  disk->begin_held();
  disk->state_missing_ = disk->store_.applied().next() < disk->parts_.log->first_index();
  return disk;
}

Disk::~Disk() = default;

Status Disk::check_feature_level(uint32_t level) const {
  if (parts_.on_level) SHOAL_TRY(parts_.on_level(level));
  return log::check_level(level, parts_.levels);
}

void Disk::close() {
  Lock lock(posting_mutex_);
  generation_.store(closed);
}

void Disk::post(Executor* to, std::function<void()> job) {
  Lock lock(posting_mutex_);
  if (!current(closed)) to->post(std::move(job));
}

// The flush runs as a job after the applier's earlier jobs, because the applier may be in the
// middle of a batch.
Status Disk::flush() {
  auto done = std::make_shared<std::promise<Status>>();
  auto flushed = done->get_future();
  {
    Lock lock(posting_mutex_);
    if (current(closed)) return {Code::unavailable, "the disk is closed"};
    post(parts_.apply_executor, [this, done] {
      if (state_fault_.ok()) state_fault_ = parts_.state->flush();
      done->set_value(state_fault_);
    });
  }
  return flushed.get();
}

raft::Start Disk::start_state() const {
  auto state = parts_.log->state();
  raft::Start start;
  start.hard_state = state.hard_state;
  start.applied = store_.applied();
  start.held_at = held_at();
  if (auto meta = parts_.log->start_meta()) {
    start.membership = meta->membership;
    start.membership_index = meta->membership_index;
    start.membership_as_of = meta->index;
  } else {
    start.membership = parts_.first_membership;
  }
  return start;
}

// Jobs of the previous incarnation, on either executor, run before this answers, or notice that
// their generation has ended and do nothing.
void Disk::open(uint64_t generation, std::function<void(Result<raft::Start>)> done) {
  generation_.store(generation);
  on_log([this, generation, done = std::move(done)]() mutable {
    post(parts_.apply_executor, [this, generation, done = std::move(done)] {
      if (!current(generation)) return;
      if (!state_fault_.ok()) return done(state_fault_);
      done(start_state());
    });
  });
}

void Disk::write(uint64_t generation, raft::Save save, std::function<void(Status)> done) {
  auto received = save.snapshot ? take_received(*save.snapshot) : nullptr;
  {
    Lock lock(saves_mutex_);
    saves_.push_back({generation, std::move(save), std::move(done), std::move(received)});
  }
  on_log([this] { write_waiting(); });
}

// Writes all waiting saves together, with one sync. Later jobs that find nothing to write do
// nothing. A save with a snapshot is written alone; the saves after it are written by their own
// jobs, which wait for the installation.
void Disk::write_waiting() {
  std::vector<WaitingSave> group;
  std::optional<WaitingSave> snapshot;
  {
    Lock lock(saves_mutex_);
    while (!saves_.empty() && !snapshot) {
      auto waiting = std::move(saves_.front());
      saves_.pop_front();
      if (!current(waiting.generation)) continue;
      if (waiting.save.snapshot)
        snapshot = std::move(waiting);
      else
        group.push_back(std::move(waiting));
    }
  }
  write_group(group);
  if (!snapshot) return;
  if (log_fault_.ok()) return install(*std::move(snapshot));
  snapshot->done(log_fault_);
}

void Disk::write_group(std::vector<WaitingSave>& group) {
  if (group.empty()) return;
  std::vector<raft::Save> saves;
  saves.reserve(group.size());
  for (auto& waiting : group) saves.push_back(std::move(waiting.save));
  if (log_fault_.ok()) log_fault_ = parts_.log->save(saves);
  report(log_fault_);
  CallerRuns woken;
  for (auto& waiting : group) waiting.done(log_fault_);
  woken.run();
}

void Disk::report(const Status& fault) {
  if (!fault.ok() && parts_.on_fault && !reported_.exchange(true)) parts_.on_fault(fault);
}

// Applies entries in steps of limited size. At the end of each step, readers see its changes; then
// the changes are passed to the state database, and finally listeners are notified.
Status Disk::apply_all(const std::vector<raft::Entry>& entries) {
  std::vector<store::Applied> step;
  size_t bytes = 0;
  for (const auto& entry : entries) {
    // A new incarnation may pass entries that the previous one has already applied.
    if (entry.index <= store_.applied()) continue;
    bytes += entry.data.size();
    const bool ends = bytes >= unseen_bytes_max || &entry == &entries.back();
    step.push_back(apply_one(entry, ends));
    // The entries after a rise of the feature level may use features that this program does not
    // know.
    if (const auto level = step.back().feature_level) SHOAL_TRY(check_feature_level(level));
    if (!ends) continue;
    SHOAL_TRY(publish_applied(step));
    step.clear();
    bytes = 0;
  }
  return {};
}

store::Applied Disk::apply_one(const raft::Entry& entry, bool ends) {
  if (parts_.page) parts_.page->begin(entry.index);
  if (parts_.before_apply && entry.index.value != skips_) parts_.before_apply(entry);
  const bool plain = entry.kind == raft::EntryKind::normal && !parts_.witness;
  return store_.apply(entry.index, entry.term, plain ? entry.data : Bytes(),
                      ends ? store::Store::Visibility::now : store::Store::Visibility::later);
}

// If the state must be rebuilt, nothing is written, so that the next start notices the problem,
// too.
Status Disk::publish_applied(const std::vector<store::Applied>& step) {
  for (const auto& applied : step)
    if (applied.must_rebuild)
      return engine::damaged("the cluster skips an entry that this replica had applied");
  for (const auto& applied : step) SHOAL_TRY(parts_.state->write(applied));
  // A skip record is flushed at once. If a restart lost it, the skipped entry would be applied
  // after all.
  if (std::any_of(step.begin(), step.end(), writes_skip)) SHOAL_TRY(parts_.state->flush());
  std::optional<CallerRuns> woken;
  if (step.size() == 1 && step[0].outcomes.size() <= few_transactions) woken.emplace();
  for (const auto& applied : step) {
    if (parts_.page) parts_.page->begin(applied.index);
    parts_.on_applied(applied);
  }
  if (parts_.page) parts_.page->end(step.back().index);
  if (woken) woken->run();
  return {};
}

void Disk::apply(uint64_t generation, std::vector<raft::Entry> entries,
                 raft::SnapshotMeta membership, std::function<void(LogIndex)> done) {
  post(parts_.apply_executor, [this, generation, entries = std::move(entries),
                               membership = std::move(membership), done = std::move(done)] {
    if (!current(generation) || !state_fault_.ok()) return;
    state_fault_ = apply_all(entries);
    if (!state_fault_.ok()) {
      // The failure was an error of the disk, so the entry is not blamed for it.
      if (parts_.page) parts_.page->begin({});
      return report(state_fault_);
    }
    if (store_.applied() == entries.back().index)
      offer(membership, entries.back().index, entries.back().term);
    compact_if_due(entries, membership);
    drop_passed();
    CallerRuns woken;
    done(entries.back().index);
    woken.run();
  });
}

void Disk::apply_batch(uint64_t generation, std::shared_ptr<const store::Batch> batch,
                       std::function<void()> done) {
  post(parts_.apply_executor, [this, generation, batch = std::move(batch), done = std::move(done)] {
    if (!current(generation) || !state_fault_.ok()) return;
    if (batch->feature_level != store_.snapshot().feature_level())
      state_fault_ = check_feature_level(batch->feature_level);
    if (!state_fault_.ok()) return report(state_fault_);
    parts_.on_applied(store_.apply(*batch));
    done();
  });
}

// Flushes the state if enough of it is not durable or if the log has grown enough, and then
// compacts the log. Some flushed entries are kept for followers that are slightly behind.
void Disk::compact_if_due(const std::vector<raft::Entry>& entries,
                          const raft::SnapshotMeta& membership) {
  for (const auto& entry : entries) tail_.grow(entry.index, raft::entry_size(entry));
  const bool due = parts_.state->unflushed_bytes() >= parts_.flush_due_bytes ||
                   tail_.since_mark() >= parts_.log_kept.step_bytes;
  if (!due || flushing_) return;
  const LogIndex applied = store_.applied();
  tail_.mark(applied);
  const auto kept = parts_.log_kept.entries;
  const LogIndex by_entries{applied.value > kept ? applied.value - kept : 0};
  begin_flush(std::max(by_entries, tail_.cut(parts_.log_kept.bytes, applied)), membership);
}

// Only one flush runs at a time. Entries that are applied in the meantime wait for the next one.
void Disk::begin_flush(LogIndex cut, const raft::SnapshotMeta& membership) {
  const LogIndex reached = parts_.state->begin_flush();
  if (!parts_.flush_executor) return end_flush(reached, cut, membership);
  flushing_ = true;
  post(parts_.flush_executor, [this, reached, cut, membership] {
    end_flush(reached, cut, membership);
    if (parts_.state->is_mostly_garbage()) (void)parts_.state->reclaim();
    flushing_ = false;
  });
}

// Compacts the log after a flush. If the flush failed, the error is reported and the process ends,
// because the engine refuses all later writes.
void Disk::end_flush(LogIndex reached, LogIndex cut, const raft::SnapshotMeta& membership) {
  auto flushed = parts_.state->end_flush(reached);
  if (!flushed.ok()) return report(flushed);
  // The membership at the cut is known only if it has not changed since.
  if (!cut || membership.membership_index > cut) return;
  raft::SnapshotMeta meta = membership;
  meta.index = cut;
  on_log([this, cut, reached, meta]() mutable {
    auto term = parts_.log->term(cut);
    if (!term || !log_fault_.ok()) return;
    meta.term = *term;
    log_fault_ = parts_.log->compact(cut, reached, meta);
    report(log_fault_);
  });
}

}  // namespace shoal::replica
