// The Sync "backups". It runs every few seconds and when its objects change. It polls while a job
// runs.

#include "actors/cluster/rules/member.hpp"
#include "node/operations/backup/backups.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/job/recovery_key.hpp"
#include "node/operations/backup/stored_objects.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::backup {
namespace {

constexpr Duration poll_every = 200ms;
constexpr Duration start_delay = 15s;  // a node that has just started has more urgent work
constexpr Duration job_timeout = 1h;
constexpr int64_t short_interval_s = 30;  // the regular runs are too rare for such a schedule

// Runs one job at a time, and pauses after failures. Only the schedule and administrators start
// these jobs, and no pod takes part in them.
class JobSlot {
 public:
  explicit JobSlot(metrics::Counter& failures) : failures_total_(failures) {}

  bool busy() const { return started_.has_value(); }
  bool rested(MonoTime now) const { return now >= retry_at_; }
  void forget_failures() {
    failures_ = 0;
    retry_at_ = {};
  }
  void cancel() { started_.reset(); }
  const Backup& backup() const { return backup_; }

  void start(const std::string& program, const Task& task, MonoTime now) {
    started_ = Job::start(program, task);
    backup_ = task.backup;
    deadline_ = now + job_timeout;
  }

  // Returns the outcome of each job once.
  std::optional<Outcome> take_outcome(MonoTime now) {
    if (!started_) return std::nullopt;
    auto outcome = started_->ok() ? started_->value()->outcome()
                                  : Outcome{false, started_->status().message()};
    if (!outcome && now > deadline_) outcome = Outcome{false, "it has not ended within an hour"};
    if (!outcome) return std::nullopt;
    started_.reset();
    if (!outcome->error.empty()) failures_total_.add();
    if (outcome->done)
      forget_failures();
    else
      retry_at_ = now + std::chrono::seconds(retry_delay_s(++failures_));
    return outcome;
  }

 private:
  metrics::Counter& failures_total_;
  std::optional<Result<std::unique_ptr<Job>>> started_;
  Backup backup_;
  MonoTime deadline_, retry_at_;
  int failures_ = 0;
};

// The input of one run.
struct Round {
  const objects::View& view;
  StoredObjects stored;
  int64_t now_s = 0;
  MonoTime now;
  Settings settings = {};
  std::vector<std::string> replicas = {}, healthy = {};  // sorted by name

  uint64_t epoch() const { return view.snapshot().cluster_epoch().value; }
  std::string request() const {
    const std::string* value = stored.status ? stored.status->data.get(request_entry) : nullptr;
    return value ? value->substr(0, 64) : "";
  }
};

struct BackupMetrics {
  explicit BackupMetrics(metrics::Registry& metrics)
      : failures(metrics.counters("shoal_backup_failures_total",
                                  "Failed attempts to save or to upload a backup", {"step"})),
        stored_bytes(metrics.gauge("shoal_backup_stored_bytes",
                                   "Size of the backups on this node's disk")) {}

  metrics::Family<metrics::Counter>& failures;
  metrics::Gauge& stored_bytes;
  metrics::Counter& save_failures = failures.with({"save"});
  metrics::Counter& upload_failures = failures.with({"upload"});
};

class BackupSync final : public node::Sync {
 public:
  BackupSync(BackupSetup setup, const BackupMetrics& backup_metrics)
      : setup_(std::move(setup)),
        writer_(std::string(writer_name), setup_.writer),
        stored_bytes_(backup_metrics.stored_bytes),
        saving_(backup_metrics.save_failures),
        uploading_(backup_metrics.upload_failures),
        first_at_(setup_.writer.clock->mono() + start_delay) {
    remove_leftovers(setup_.data_dir);
  }

  bool in_progress() const override { return polling_; }

  Status run(const objects::View& view, bool) override {
    const Clock& clock = *setup_.writer.clock;
    Round round{view, StoredObjects(view), unix_seconds(clock.wall()), clock.mono()};
    retry_with_new_settings(round.stored);
    polling_ = !round.stored.key;
    if (!view.get<core::Namespace>("", objects_namespace)) return {};
    if (!round.stored.key) return create_key(view);
    if (!std::exchange(resumed_, true))
      report_ = parse_reports(round.stored.status_entries())[self()];
    // Admission refuses such settings. If they exist nevertheless, nothing is deleted or uploaded.
    SHOAL_ASSIGN(round.settings, read_backup_settings(view));
    for (const auto& [name, member] : cluster::members_of(view.snapshot())) {
      if (member.has_replica()) round.replicas.push_back(name);
      if (member.has_replica() && !member.dead && !member.stands_back())
        round.healthy.push_back(name);
    }
    if (!std::ranges::count(round.replicas, self())) return {};
    save(round);
    upload(round);
    polling_ = saving_.busy() || uploading_.busy() || report_.request != round.request() ||
               (round.settings.interval_s > 0 && round.settings.interval_s < short_interval_s);
    return publish(round);
  }

 private:
  const std::string& self() const { return setup_.writer.node; }

  void retry_with_new_settings(const StoredObjects& stored) {
    const auto revisions = std::pair(stored.settings.revision, stored.key.revision);
    if (std::exchange(seen_revisions_, revisions) == revisions) return;
    saving_.forget_failures();
    uploading_.forget_failures();
  }

  // If several nodes do this at once, one of the writes succeeds.
  Status create_key(const objects::View& view) {
    if (!setup_.has_leader()) return {};
    core::Secret secret;
    secret.metadata.namespace_ = objects_namespace;
    secret.metadata.name = key_secret;
    SHOAL_ASSIGN(secret.data, new_recovery_key(setup_.data_keys()));
    return write(view, objects::create_of(std::move(secret)), "create the recovery key");
  }

  void save(const Round& round) {
    if (const auto outcome = saving_.take_outcome(round.now)) finish_saving(*outcome);
    if (saving_.busy()) return;  // its file is not complete
    auto backups = prune_folder(setup_, round.settings.retention, round.now_s);
    if (!backups.ok()) {
      report_.error = backups.status().message();
      report_.request = round.request();
      report_.backups.clear();
      return;
    }
    report_.backups = std::move(*backups);
    int64_t bytes = 0;
    for (const auto& backup : report_.backups) bytes += static_cast<int64_t>(backup.bytes);
    stored_bytes_.set(bytes);
    if (wants_backup(round)) start_saving(round);
  }

  // A node without a leader may be far behind. Its backups would push out those that are newer.
  bool wants_backup(const Round& round) const {
    if (!setup_.has_leader() || !std::ranges::count(round.healthy, self())) return false;
    if (std::ranges::count(report_.backups, round.now_s, &Backup::taken_s)) return false;
    if (report_.request != round.request()) return true;
    const Turn turn{size_t(std::ranges::find(round.replicas, self()) - round.replicas.begin()),
                    round.replicas.size()};
    return round.now >= first_at_ && saving_.rested(round.now) &&
           is_due(report_.backups, round.settings.interval_s, turn, round.now_s);
  }

  void start_saving(const Round& round) {
    Backup backup = backup_of(setup_.cluster, round.epoch(), self(), round.now_s);
    backup.revision = round.view.revision().value;
    saving_.start(setup_.program,
                  {Task::Step::save, setup_.data_dir, backup, round.stored.key->data,
                   free_bytes_min(setup_, backup_folder(setup_.data_dir), report_.backups),
                   free_bytes_min(setup_, setup_.data_dir, report_.backups)},
                  round.now);
    serving_request_ = round.request();
  }

  void finish_saving(const Outcome& outcome) {
    remove_leftovers(setup_.data_dir);
    report_.error = outcome.error;
    if (std::exchange(report_.request, serving_request_) != serving_request_) {
      uploading_.forget_failures();
      report_.upload_error.clear();
    }
    if (outcome.done)
      log_info("backup_saved", {{"file", saving_.backup().name()}});
    else
      log_warning("backup_failed", {{"reason", outcome.error}});
  }

  void upload(const Round& round) {
    const auto& bucket = round.settings.bucket;
    const std::string location = bucket ? bucket->location() : "";
    if (std::exchange(report_.bucket, location) != location) {
      uploading_.cancel();
      report_.uploaded.reset();
      report_.upload_error.clear();
    }
    if (const auto outcome = uploading_.take_outcome(round.now)) finish_uploading(*outcome);
    if (uploading_.busy()) return;
    Reports reports = parse_reports(round.stored.status_entries());
    reports[self()] = report_;
    if (!is_uploader(self(), round.healthy, reports, round.settings, round.now_s))
      return report_.upload_error.clear();
    const auto backup = backup_to_upload(self(), round.epoch(), reports, *bucket, round.now_s);
    if (!backup || !uploading_.rested(round.now)) return;
    // The requested backup may be the first one for a new recovery key.
    if (report_.request != round.request()) return;
    Task task{Task::Step::upload, setup_.data_dir, *backup, round.stored.settings_entries()};
    if (const std::string* key = round.stored.key->data.get(public_key_entry))
      task.public_key = *key;
    uploading_.start(setup_.program, task, round.now);
  }

  void finish_uploading(const Outcome& outcome) {
    report_.upload_error = outcome.error;
    if (outcome.done) {
      report_.uploaded = uploading_.backup();
      log_info("backup_uploaded", {{"file", uploading_.backup().name()}});
    }
    if (!outcome.error.empty()) log_warning("backup_upload_failed", {{"reason", outcome.error}});
  }

  // Also removes the reports of nodes that have left. A conflict is resolved by the next run.
  Status publish(const Round& round) {
    const auto& old = round.stored.status;
    core::ConfigMap status = old ? *old : core::ConfigMap();
    status.metadata.namespace_ = objects_namespace;
    status.metadata.name = status_config_map;
    for (const auto& [name, text] : round.stored.status_entries())
      if (name != request_entry && !std::ranges::count(round.replicas, name))
        status.data.erase(name);
    status.data[self()] = print_report(report_);
    if ((old && status.data == old->data) || !setup_.has_leader()) return {};
    return write(round.view, old ? objects::update_of(status) : objects::create_of(status),
                 "report the backups of " + self());
  }

  Status write(const objects::View& view, objects::Operation operation, std::string why) {
    objects::Plan plan;
    plan.units.push_back(objects::unit_of(std::move(operation), std::move(why)));
    return writer_.write(view, plan);
  }

  const BackupSetup setup_;
  node::Writer writer_;
  metrics::Gauge& stored_bytes_;
  JobSlot saving_, uploading_;  // a bucket that hangs does not delay the next backup
  const MonoTime first_at_;
  Report report_;
  std::string serving_request_;
  std::pair<Revision, Revision> seen_revisions_;
  bool resumed_ = false;  // report_ continues the published one
  bool polling_ = false;
};

}  // namespace

node::SyncSpec backup_sync(BackupSetup setup) {
  const BackupMetrics backup_metrics(*setup.metrics);
  return {.name = "backups",
          .make = [=] { return std::make_unique<BackupSync>(setup, backup_metrics); },
          .poll_gap = poll_every};
}

}  // namespace shoal::backup
