// Plans one run of the Sync `backups`: the key, then saving, then uploading, then the report.

#include "node/operations/backup/state_rules/state_backups.hpp"

#include <algorithm>

namespace shoal::backup {
namespace {

// No message announces a leader, the failure of a write, or that a node is healthy again. A node
// that lacks the key, or cannot yet serve a request, looks again after this time.
constexpr Duration recheck_after = 200ms;
// The time between two regular runs of a Sync. A later turn needs no timer.
constexpr int64_t lookahead_s = 5;
constexpr size_t request_bytes_max = 64;

void forget_failures(JobSlot& slot) {
  slot.failures = 0;
  slot.retry_at = {};
}

// Builds the plan of one decision.
class StatePlanner {
 public:
  StatePlanner(StateMemory memory, const StateObservation& observed)
      : observed_(observed), plan_{.memory = std::move(memory)} {}

  StatePlan decide() && {
    retry_with_new_settings();
    if (!observed_.has_key) {
      create_key();
    } else if (makes_backups(observed_)) {
      if (!memory_.report) memory_.report = parse_reports(observed_.status)[observed_.node];
      save();
      upload();
      publish();
    } else {
      plan_.status = observed_.settings.status();
    }
    return std::move(plan_);
  }

 private:
  using Kind = StateStep::Kind;

  void retry_with_new_settings() {
    const bool is_unchanged = memory_.settings_revision == observed_.settings_revision &&
                              memory_.key_revision == observed_.key_revision;
    if (is_unchanged) return;

    memory_.settings_revision = observed_.settings_revision;
    memory_.key_revision = observed_.key_revision;
    forget_failures(memory_.saving);
    forget_failures(memory_.uploading);
  }

  // If several nodes do this at once, one of the writes succeeds.
  void create_key() {
    if (observed_.has_namespace && observed_.has_leader)
      plan_.steps.push_back({Kind::create_key, "the cluster has no recovery key"});
    wake_at(observed_.now + recheck_after);
  }

  // ---- Saving

  void save() {
    if (memory_.saving.running && observed_.save_outcome) finish_saving(*observed_.save_outcome);
    if (memory_.saving.running || !observed_.folder) return;

    const Result<BackupFolder>& folder = *observed_.folder;
    if (!folder.ok()) {
      report().error = folder.status().message();
      report().request = request();
      report().backups.clear();
      return;
    }
    report().backups = folder->backups;

    if (has_open_request())
      save_on_request();
    else
      save_on_schedule();
  }

  void save_on_request() {
    if (may_save())
      start_saving("an administrator has asked for a backup");
    else
      wake_at(observed_.now + recheck_after);
  }

  void save_on_schedule() {
    const auto own_place = std::ranges::find(observed_.replicas, observed_.node);
    const Turn turn{.index = size_t(own_place - observed_.replicas.begin()),
                    .count = observed_.replicas.size()};
    const auto is_due_in = [&](int64_t seconds) {
      return is_due(report().backups, settings().interval_s, turn, observed_.now_s + seconds);
    };
    const MonoTime earliest = std::max(memory_.first_backup_at, memory_.saving.retry_at);

    if (observed_.now < earliest) return wake_at(earliest);
    if (is_due_in(0) && may_save()) return start_saving("it is the node's turn");
    for (int64_t seconds = 1; seconds <= lookahead_s; ++seconds)
      if (is_due_in(seconds)) return wake_at(observed_.now + std::chrono::seconds(seconds));
  }

  // A node without a leader may be far behind. Its backups would push out those that are newer. A
  // second backup within one second could get the name of the first.
  bool may_save() {
    const bool is_healthy = std::ranges::count(observed_.healthy, observed_.node) > 0;
    const bool has_just_saved =
        std::ranges::count(report().backups, observed_.now_s, &Backup::taken_s) > 0;
    return observed_.has_leader && is_healthy && !has_just_saved;
  }

  void start_saving(const char* reason) {
    Backup backup = backup_of(observed_.cluster, observed_.epoch, observed_.node, observed_.now_s);
    backup.revision = observed_.revision;
    memory_.saving.running = backup;
    memory_.request_of_job = request();
    plan_.steps.push_back({Kind::start_save, reason, backup});
  }

  void finish_saving(const Outcome& outcome) {
    plan_.steps.push_back({Kind::finish_save, "the job has ended", *memory_.saving.running});
    free_slot(memory_.saving, outcome);
    report().error = outcome.error;
    if (report().request == memory_.request_of_job) return;

    // The administrator also waits for a new attempt to upload.
    report().request = memory_.request_of_job;
    report().upload_error.clear();
    forget_failures(memory_.uploading);
  }

  // ---- Uploading

  void upload() {
    JobSlot& slot = memory_.uploading;
    follow_bucket();
    if (slot.running && observed_.upload_outcome) finish_uploading(*observed_.upload_outcome);
    if (slot.running) return;

    Reports reports = parse_reports(observed_.status);
    reports[observed_.node] = report();
    if (!is_uploader(observed_.node, observed_.healthy, reports, settings(), observed_.now_s)) {
      report().upload_error.clear();
      return;
    }

    // The requested backup may be the first one for a new recovery key.
    if (has_open_request()) return;
    if (observed_.now < slot.retry_at) return wake_at(slot.retry_at);
    slot.running = backup_to_upload(observed_.node, observed_.epoch, reports, *settings().bucket,
                                    observed_.now_s);
    if (slot.running)
      plan_.steps.push_back({Kind::start_upload, "the bucket has no backup as new", *slot.running});
  }

  // Uploads to another bucket do not count.
  void follow_bucket() {
    const std::string location = settings().bucket ? settings().bucket->location() : "";
    if (report().bucket == location) return;

    report().bucket = location;
    report().uploaded.reset();
    report().upload_error.clear();
    std::optional<Backup>& running = memory_.uploading.running;
    if (running) plan_.steps.push_back({Kind::cancel_upload, "the bucket has changed", *running});
    running.reset();
  }

  void finish_uploading(const Outcome& outcome) {
    const Backup backup = *memory_.uploading.running;
    plan_.steps.push_back({Kind::finish_upload, "the job has ended", backup});
    free_slot(memory_.uploading, outcome);
    report().upload_error = outcome.error;
    if (outcome.done) report().uploaded = backup;
  }

  // ---- The report

  // Also removes the reports of nodes that have left. A conflict is resolved by the next run.
  void publish() {
    Entries entries;
    for (const auto& [name, text] : observed_.status)
      if (name == request_entry || std::ranges::count(observed_.replicas, name) > 0)
        entries[name] = text;
    entries[observed_.node] = print_report(report());
    if (entries == observed_.status || !observed_.has_leader) return;

    plan_.status_entries = std::move(entries);
    plan_.steps.push_back({Kind::publish, "the reports have changed"});
  }

  void free_slot(JobSlot& slot, const Outcome& outcome) const {
    slot.running.reset();
    if (outcome.done) return forget_failures(slot);

    ++slot.failures;
    slot.retry_at = observed_.now + std::chrono::seconds(retry_delay_s(slot.failures));
  }

  std::string request() const {
    const std::string* value = observed_.status.get(request_entry);
    return value ? value->substr(0, request_bytes_max) : "";
  }
  bool has_open_request() { return report().request != request(); }
  Report& report() { return *memory_.report; }
  const Settings& settings() const { return *observed_.settings; }
  void wake_at(MonoTime time) { plan_.wake_at = std::min(plan_.wake_at.value_or(time), time); }

  const StateObservation& observed_;
  StatePlan plan_;
  StateMemory& memory_ = plan_.memory;
};

}  // namespace

bool makes_backups(const StateObservation& observed) {
  const bool has_replica = std::ranges::count(observed.replicas, observed.node) > 0;
  return has_replica && observed.has_namespace && observed.has_key && observed.settings.ok();
}

Backups backups_to_delete(const StateObservation& observed) {
  if (!makes_backups(observed) || !observed.folder || !observed.folder->ok()) return {};

  const BackupFolder& folder = observed.folder->value();
  return expired_backups(folder.backups, observed.settings->retention, observed.now_s,
                         folder.bytes_max);
}

StatePlan decide_state_backups(StateMemory memory, const StateObservation& observed) {
  return StatePlanner(std::move(memory), observed).decide();
}

}  // namespace shoal::backup
