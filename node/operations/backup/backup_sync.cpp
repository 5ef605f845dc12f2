// The Sync "backups". Each run observes the view, the jobs and the folder, lets state_rules/
// decide, and carries out the steps. It runs when its objects change, when a job ends, and at the
// time that its last plan names.

#include <fmt/format.h>

#include "actors/cluster/rules/member.hpp"
#include "node/base/message_json/message_json.hpp"
#include "node/operations/backup/backups.hpp"
#include "node/operations/backup/job/job.hpp"
#include "node/operations/backup/stored_objects.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::backup {
namespace {

constexpr Duration start_delay = 15s;  // a node that has just started has more urgent work
constexpr Duration job_timeout = 1h;

// The process of a JobSlot. It exists exactly while JobSlot::running is set.
struct TaskJob {
  TaskJob(const std::string& program, const Task& task, MonoTime now)
      : process(program, node::print_message(task)), deadline(now + job_timeout) {}

  // The regular runs of the Sync notice the deadline.
  std::optional<Outcome> outcome(MonoTime now) {
    if (!process.outcome() && now > deadline) process.kill("it has not ended within an hour");
    return process.outcome();
  }

  Job process;
  MonoTime deadline;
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

std::string traced_name(const Backup& backup) {
  return "backup/" + backup.name();
}

Status status_of(const Outcome& outcome) {
  return outcome.error.empty() ? Status() : Status(Code::internal, outcome.error);
}

class BackupSync final : public node::Sync {
 public:
  BackupSync(BackupSetup setup, const BackupMetrics& backup_metrics)
      : setup_(std::move(setup)),
        metrics_(backup_metrics),
        writer_(std::string(writer_name), setup_.writer),
        memory_{.first_backup_at = setup_.writer.clock->mono() + start_delay} {
    remove_leftovers(setup_.data_dir);
  }

  Status run(const objects::View& view, bool) override {
    StateObservation observed = observe(view);
    delete_expired(observed);
    const StatePlan plan = decide_state_backups(memory_, observed);

    memory_ = plan.memory;
    Status status = plan.status;
    for (const StateStep& step : plan.steps) {
      const Status done = carry_out(step, plan, observed, view);
      if (status.ok()) status = done;
    }

    if (plan.wake_at) context().wake_at(*plan.wake_at);
    if (saving_) watch(saving_->process);
    if (uploading_) watch(uploading_->process);
    return status;
  }

 private:
  StateObservation observe(const objects::View& view) {
    const Clock& clock = *setup_.writer.clock;
    const StoredObjects stored(view);
    StateObservation observed{
        .node = setup_.writer.node,
        .cluster = setup_.cluster,
        .epoch = view.snapshot().cluster_epoch().value,
        .revision = view.revision().value,
        .now_s = unix_seconds(clock.wall()),
        .now = clock.mono(),
        .has_leader = setup_.has_leader(),
        .has_namespace = bool(view.get<core::Namespace>("", objects_namespace)),
        .has_key = bool(stored.key),
        .key_revision = stored.key.revision,
        .settings = read_backup_settings(view),
        .settings_revision = stored.settings.revision,
        .status = stored.status_entries()};

    for (const auto& [name, member] : cluster::members_of(view.snapshot())) {
      if (!member.has_replica()) continue;
      observed.replicas.push_back(name);
      if (!member.dead && !member.stands_back()) observed.healthy.push_back(name);
    }

    if (saving_) observed.save_outcome = saving_->outcome(observed.now);
    if (uploading_) observed.upload_outcome = uploading_->outcome(observed.now);

    // Leftovers go first, because the space that they use would make more backups expire.
    if (observed.save_outcome) remove_leftovers(setup_.data_dir);
    const bool is_saving = saving_ && !observed.save_outcome;
    if (makes_backups(observed) && !is_saving)
      observed.folder = read_folder(setup_, observed.now_s);
    return observed;
  }

  // Afterwards, `observed` describes the folder as it is then.
  void delete_expired(StateObservation& observed) {
    const Backups expired = backups_to_delete(observed);
    for (const Backup& backup : expired)
      context().trace_decided(traced_name(backup), "delete", "it has expired");
    if (!expired.empty())
      observed.folder =
          delete_from_folder(setup_, observed.folder->value(), expired, observed.now_s);
    if (!observed.folder || !observed.folder->ok()) return;

    int64_t bytes = 0;
    for (const Backup& backup : observed.folder->value().backups) bytes += int64_t(backup.bytes);
    metrics_.stored_bytes.set(bytes);
  }

  Status carry_out(const StateStep& step, const StatePlan& plan, const StateObservation& observed,
                   const objects::View& view) {
    switch (step.kind) {
      case StateStep::Kind::create_key:
        return create_key(step, view);
      case StateStep::Kind::publish:
        return publish(step, plan.status_entries, view);
      case StateStep::Kind::start_save:
        start(saving_, step, save_task(step.backup, StoredObjects(view)));
        break;
      case StateStep::Kind::start_upload:
        start(uploading_, step, upload_task(step.backup, StoredObjects(view)));
        break;
      case StateStep::Kind::finish_save:
        finish_saving(step.backup, *observed.save_outcome);
        break;
      case StateStep::Kind::finish_upload:
        finish_uploading(step.backup, *observed.upload_outcome);
        break;
      case StateStep::Kind::cancel_upload:
        uploading_.reset();
        context().trace_finished(traced_name(step.backup), "upload", {Code::gone, step.reason});
        break;
    }
    return {};
  }

  Task save_task(const Backup& backup, const StoredObjects& stored) const {
    const Backups& backups = memory_.report->backups;
    const std::string folder = backup_folder(setup_.data_dir);
    return {.step = TaskStep::save,
            .data_dir = setup_.data_dir,
            .name = backup.name(),
            .entries = {stored.key->data.begin(), stored.key->data.end()},
            .free_bytes_min = int64_t(free_bytes_min(setup_, folder, backups)),
            .trial_free_bytes_min = int64_t(free_bytes_min(setup_, setup_.data_dir, backups))};
  }

  Task upload_task(const Backup& backup, const StoredObjects& stored) const {
    const Entries settings = stored.settings_entries();
    const std::string* public_key = stored.key->data.get(public_key_entry);
    return {.step = TaskStep::upload,
            .data_dir = setup_.data_dir,
            .name = backup.name(),
            .bytes = int64_t(backup.bytes),
            .entries = {settings.begin(), settings.end()},
            .public_key = public_key ? *public_key : ""};
  }

  void start(std::optional<TaskJob>& job, const StateStep& step, const Task& task) {
    SHOAL_INVARIANT(!job, "a slot has one job at a time, because they would share their files");
    const char* name = task.step == TaskStep::save ? "save" : "upload";
    context().trace_decided(traced_name(step.backup), name, step.reason);
    job.emplace(setup_.program, task, setup_.writer.clock->mono());
    context().trace_started(traced_name(step.backup), name);

    // A job that could not start has its outcome already.
    if (!job->process.descriptor_to_watch()) context().waker()();
  }

  void watch(const Job& job) {
    if (const auto descriptor = job.descriptor_to_watch())
      context().wake_when_readable(*descriptor);
  }

  void finish_saving(const Backup& backup, const Outcome& outcome) {
    saving_.reset();
    context().trace_finished(traced_name(backup), "save", status_of(outcome));
    if (outcome.done) return log_info("backup_saved", {{"file", backup.name()}});

    metrics_.save_failures.add();
    log_warning("backup_failed", {{"reason", outcome.error}});
  }

  void finish_uploading(const Backup& backup, const Outcome& outcome) {
    uploading_.reset();
    context().trace_finished(traced_name(backup), "upload", status_of(outcome));
    if (outcome.done) log_info("backup_uploaded", {{"file", backup.name()}});
    if (outcome.error.empty()) return;

    metrics_.upload_failures.add();
    log_warning("backup_upload_failed", {{"reason", outcome.error}});
  }

  // This is a creation, so it cannot replace the key for which earlier backups were sealed.
  Status create_key(const StateStep& step, const objects::View& view) {
    context().trace_decided(fmt::format("secret/{}/{}", objects_namespace, key_secret), "create",
                            step.reason);
    core::Secret secret;
    secret.metadata.namespace_ = objects_namespace;
    secret.metadata.name = key_secret;
    SHOAL_ASSIGN(secret.data, new_recovery_key(setup_.data_keys()));
    return write(view, objects::create_of(std::move(secret)), "create the recovery key");
  }

  Status publish(const StateStep& step, const Entries& entries, const objects::View& view) {
    context().trace_decided(fmt::format("configmap/{}/{}", objects_namespace, status_config_map),
                            "publish", step.reason);
    const auto old = StoredObjects(view).status;
    core::ConfigMap status = old ? *old : core::ConfigMap();
    status.metadata.namespace_ = objects_namespace;
    status.metadata.name = status_config_map;
    status.data = entries;
    return write(view, old ? objects::update_of(status) : objects::create_of(status),
                 "report the backups of " + setup_.writer.node);
  }

  Status write(const objects::View& view, objects::Operation operation, std::string why) {
    objects::Plan plan;
    plan.units.push_back(objects::unit_of(std::move(operation), std::move(why)));
    return writer_.write(view, plan);
  }

  const BackupSetup setup_;
  const BackupMetrics metrics_;
  node::Writer writer_;
  StateMemory memory_;
  std::optional<TaskJob> saving_;     // for memory_.saving
  std::optional<TaskJob> uploading_;  // for memory_.uploading
};

}  // namespace

node::SyncSpec backup_sync(BackupSetup setup) {
  const BackupMetrics backup_metrics(*setup.metrics);
  return {.name = "backups",
          .make = [=] { return std::make_unique<BackupSync>(setup, backup_metrics); }};
}

}  // namespace shoal::backup
