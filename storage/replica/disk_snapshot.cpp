#include "storage/replica/disk.hpp"
#include "storage/store/snapshot_chunk.hpp"

namespace shoal::replica {
namespace {

// Reports damaged data to this member. The receiver of a snapshot only learns that the transfer has
// failed.
class ReportingSource final : public store::SnapshotSource {
 public:
  ReportingSource(std::unique_ptr<store::SnapshotSource> inner,
                  std::function<void(const Status&)> on_damage)
      : inner_(std::move(inner)), on_damage_(std::move(on_damage)) {}
  const store::SnapshotHead& head() const override { return inner_->head(); }
  Result<Bytes> chunk(uint64_t number) override {
    auto chunk = inner_->chunk(number);
    if (engine::is_damaged(chunk.status())) on_damage_(chunk.status());
    return chunk;
  }

 private:
  std::unique_ptr<store::SnapshotSource> inner_;
  std::function<void(const Status&)> on_damage_;
};

}  // namespace

// If a crash interrupted the installation of a snapshot, the state is new but the log is old. The
// old log either ends before the snapshot, or contains entries that the snapshot has replaced.
Status Disk::finish_interrupted_install() {
  const auto applied = store_.applied();
  SHOAL_ASSIGN(auto meta, parts_.log->expected_snapshot());
  const bool expected = meta && meta->index == applied;
  if (expected && parts_.log->term(applied) != meta->term)
    // Has no effect if the log begins after the snapshot.
    return parts_.log->install_snapshot(*meta);
  if (applied <= parts_.log->last_index()) return {};
  // The log ends before the last applied entry, so it has lost entries that this member
  // acknowledged.
  return engine::damaged("the log is damaged: it ends at " +
                         std::to_string(parts_.log->last_index().value) +
                         ", and the state has applied " + std::to_string(applied.value));
}

void Disk::began(uint64_t generation, raft::SnapshotMeta membership) {
  post(parts_.apply_executor, [this, generation, membership = std::move(membership)] {
    if (!current(generation) || store_.applied() != membership.index) return;
    offer(membership, membership.index, membership.term);
  });
}

void Disk::offer(const raft::SnapshotMeta& membership, LogIndex index, Term term) {
  if (!index || membership.membership.voters.empty()) return;
  applied_membership_ = membership;
  applied_membership_->index = index;
  applied_membership_->term = term;
  parts_.log->offer_snapshot(applied_membership_);
}

void Disk::export_snapshot(std::function<void(Result<Exported>)> done) {
  post(parts_.apply_executor, [this, done = std::move(done)] {
    if (!state_fault_.ok()) return done(state_fault_);
    if (!applied_membership_ || applied_membership_->index != store_.applied())
      return done(Status(Code::unavailable, "nothing to export yet"));
    auto source = parts_.state->export_snapshot();
    if (!source.ok()) {
      // An export first writes collected changes to the engine. An error of that write is final.
      if (source.status().code() != Code::unavailable) report(state_fault_ = source.status());
      return done(source.status());
    }
    done(Exported{*applied_membership_, report_damage_of(std::move(*source))});
  });
}

std::unique_ptr<store::SnapshotSource> Disk::report_damage_of(
    std::unique_ptr<store::SnapshotSource> source) {
  if (!parts_.on_damage) return source;
  return std::make_unique<ReportingSource>(std::move(source), parts_.on_damage);
}

Status Disk::stage(MemberId source, const raft::SnapshotMeta& meta, uint64_t number,
                   const Bytes& bytes) {
  Lock lock(staging_mutex_);
  const auto is_it = [&](const std::optional<Staging>& one) {
    return one && one->source == source && one->meta == meta;
  };
  if (number == 0) {
    std::erase_if(taken_, [](const auto& each) { return each.expired(); });
    if (taken_.size() >= snapshots_waiting_max)
      return {Code::unavailable, "earlier snapshots are still waiting for the disk"};
    staging_.reset();
    SHOAL_ASSIGN(auto sink, parts_.state->begin_import({meta.index, meta.term}));
    staging_ = Staging{source, meta, std::move(sink)};
  }
  if (!is_it(staging_))
    return is_it(whole_) || is_it(claimed_)
               ? Status()
               : Status(Code::conflict, "another snapshot is being received");
  auto status = staging_->sink->add(number, bytes);
  // Also frees the disk space.
  if (!status.ok() && status.code() != Code::bad_request) staging_.reset();
  if (status.ok() && staging_->sink->complete()) whole_ = std::exchange(staging_, std::nullopt);
  return status;
}

MemberId Disk::receiving_from() const {
  Lock lock(staging_mutex_);
  if (staging_) return staging_->source;
  if (whole_) return whole_->source;
  return claimed_ ? claimed_->source : MemberId{};
}

bool Disk::claim_snapshot(const raft::SnapshotMeta& meta) {
  if (parts_.witness) return true;  // a witness receives no content
  Lock lock(staging_mutex_);
  if (whole_ && whole_->meta == meta) claimed_ = std::exchange(whole_, std::nullopt);
  return claimed_ && claimed_->meta == meta;
}

// The save owns the snapshot from now on, so that later ones cannot replace it while it waits.
std::shared_ptr<Disk::Staging> Disk::take_received(const raft::SnapshotMeta& meta) {
  if (parts_.witness || !claim_snapshot(meta)) return nullptr;
  Lock lock(staging_mutex_);
  if (!claimed_) return nullptr;
  auto received = std::make_shared<Staging>(*std::exchange(claimed_, std::nullopt));
  taken_.push_back(received);
  return received;
}

// Deletes received snapshots that the state has passed, because Raft will not install them. If
// another thread is receiving a part, the applier does not wait but tries again later. The
// snapshots are destroyed outside the lock.
void Disk::drop_passed() {
  std::optional<Staging> gone[3];
  Lock lock(staging_mutex_, std::defer_lock);
  if (!lock.try_lock()) return;
  const auto passed = [&](const auto& one) { return one && one->meta.index <= store_.applied(); };
  if (passed(staging_)) gone[0] = std::exchange(staging_, std::nullopt);
  if (passed(whole_)) gone[1] = std::exchange(whole_, std::nullopt);
  if (passed(claimed_)) gone[2] = std::exchange(claimed_, std::nullopt);
  lock.unlock();
}

// While a snapshot is being installed, jobs for the log wait, so that they stay in order.
void Disk::on_log(std::function<void()> job) {
  post(parts_.log_executor, [this, job = std::move(job)]() mutable {
    if (installing_) return deferred_.push_back(std::move(job));
    job();
  });
}

// Runs on the log's executor. The applier first replaces the state; then the log is changed.
void Disk::install(WaitingSave waiting) {
  // After a crash during the installation, the next start needs this record to know the snapshot's
  // membership.
  log_fault_ = parts_.log->expect_snapshot(*waiting.save.snapshot);
  if (!log_fault_.ok()) {
    report(log_fault_);
    return waiting.done(log_fault_);
  }
  installing_ = true;
  post(parts_.apply_executor, [this, waiting = std::move(waiting)]() mutable {
    Status imported = import(waiting);
    if (imported.ok()) {
      const raft::SnapshotMeta& meta = *waiting.save.snapshot;
      offer(meta, meta.index, meta.term);
      if (parts_.on_replaced) parts_.on_replaced();
    }
    post(parts_.log_executor, [this, waiting = std::move(waiting), imported]() mutable {
      resume_log(std::move(waiting.save), imported, waiting.done);
    });
  });
}

Result<std::unique_ptr<store::SnapshotSink>> Disk::content_of(WaitingSave& waiting) {
  if (parts_.witness) {
    const raft::SnapshotMeta& meta = *waiting.save.snapshot;
    SHOAL_ASSIGN(auto sink, parts_.state->begin_import({meta.index, meta.term}));
    SHOAL_TRY(sink->add(0, store::empty_snapshot()));
    return sink;
  }
  if (!waiting.received) return Status(Code::internal, "the snapshot to install was not received");
  return std::move(waiting.received->sink);
}

Status Disk::import(WaitingSave& waiting) {
  auto all = [&]() -> Status {
    SHOAL_ASSIGN(auto sink, content_of(waiting));
    SHOAL_ASSIGN(auto content, parts_.state->finish_import(std::move(sink)));
    store_.load(std::move(content));
    if (held_at() <= store_.applied()) hold({});
    if (parts_.page) parts_.page->end(store_.applied());
    return check_feature_level(store_.snapshot().feature_level());
  };
  return state_fault_ = all();
}

void Disk::resume_log(raft::Save save, Status imported, const std::function<void(Status)>& done) {
  if (log_fault_.ok()) log_fault_ = imported;
  // The log must match the new state, even if the incarnation that requested the installation has
  // died.
  if (log_fault_.ok()) log_fault_ = parts_.log->save(save);
  installing_ = false;
  auto deferred = std::move(deferred_);
  deferred_.clear();
  report(log_fault_);
  done(log_fault_);
  for (auto& job : deferred) {
    if (installing_)
      deferred_.push_back(std::move(job));
    else
      job();
  }
}

}  // namespace shoal::replica
