// The Sync that connects, mounts and unmounts the volumes of this node. rules/mounts.hpp decides.

#include <filesystem>

#include "actors/controllers/replicated/space.hpp"
#include "node/replicated/client_watch.hpp"
#include "node/replicated/daemon_process.hpp"
#include "node/replicated/rules/mounts.hpp"
#include "node/replicated/volume_meter.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

using SharedContainers = std::shared_ptr<std::atomic<Containers>>;

// Kills the running containers of these pods. Returns whether there were none.
bool kill_containers(const runtime::RuntimeRef& runtime, const std::vector<std::string>& pods,
                     const std::vector<runtime::SandboxStatus>& sandboxes) {
  bool are_stopped = true;
  for (const auto& sandbox : sandboxes) {
    if (std::ranges::count(pods, sandbox.uid) == 0) continue;
    for (const auto& container : sandbox.containers) {
      if (container.state != runtime::ContainerState::running) continue;
      are_stopped = false;
      runtime::ask(runtime,
                   runtime::StopContainer{{sandbox.uid, container.name, container.attempt}});
    }
  }
  return are_stopped;
}

// Wakes the Sync when `state` has the runtime's answer.
void stop_containers(const SyncRun& run, const std::vector<std::string>& pods,
                     const SharedContainers& state) {
  using Sandboxes = std::vector<runtime::SandboxStatus>;
  const auto on_answer = [pods, state, runtime = run.setup.runtime,
                          wake = run.context.waker()](const Result<Sandboxes>& sandboxes) {
    const bool are_stopped = sandboxes.ok() && kill_containers(runtime, pods, *sandboxes);
    *state = are_stopped ? Containers::stopped : Containers::may_run;
    wake();
  };
  *state = Containers::asked;
  runtime::ask(run.setup.runtime, runtime::ListSandboxes{Reply<Sandboxes>(on_answer)});
}

// A file system with errors has become read-only. The next attachment checks it.
bool has_new_errors(const AttachmentRecord& record) {
  const std::string errors = record.errors_file ? read_file(*record.errors_file) : "";
  return !errors.empty() && errors != record.errors;
}

void log_failure(const std::string& volume, const std::string& error) {
  log_warning("volume_step_failed", {{"volume", volume}, {"error", error}});
}

// The work for one volume that this node has or should have.
class MountJob {
 public:
  MountJob(const StorageSetup& setup, const std::string& name)
      : name_(name), folder_(setup.volumes_dir + "/.replicated/" + name) {}

  bool runs(NodeStep step) const { return step_.is_running() && memory_.last_step == step; }
  // Whether a new job would act in the same way. Call it after advance().
  bool is_obsolete(MonoTime now) const {
    return !memory_.epoch && !step_.is_running() && !is_backing_off_ &&
           now >= memory_.attach_at + memory_.pause;
  }

  void sample_client() {
    // The steps that start and end a client have short timeouts of their own.
    if (!runs(NodeStep::connect) && !runs(NodeStep::discard)) client_.sample(folder_);
  }

  // `connects` is the number of jobs that run that step. An unreadable volume stays as it is.
  Status advance(const SyncRun& run, int connects) {
    const objects::ReadCheck reads;
    const auto volume = run.view.get<ReplicatedVolume>("", name_);
    SHOAL_TRY(reads.status());

    const MountInput input = observe(run, volume.value.get(), connects);
    const MountDecision decision = decide_mount(input, memory_);
    if (decision.step && std::holds_alternative<DiscardVolume>(decision.step->request))
      SHOAL_INVARIANT(may_discard(input, memory_),
                      "a working mount of the writer is flushed first");

    memory_ = decision.memory;
    SHOAL_TRY(act(run, volume, input, decision));
    return input.attachment.status();
  }

 private:
  MountInput observe(const SyncRun& run, const ReplicatedVolume* volume, int connects) {
    StepStatus step = step_.observe(run);
    is_backing_off_ = step.state == StepState::backing_off;
    if (step.result) meter_ = {};

    // A running step changes the folder, and the decision does not need it then.
    Result<std::optional<Attachment>> attachment = std::optional<Attachment>();
    if (!step_.is_running()) attachment = read_attachment(run);

    // A backup that was killed leaves its lock file behind (shoal_ceph/snapshots.py).
    const std::string snapshot = folder_ + "/snapshot";
    return {.node = run.setup.node,
            .name = name_,
            .volume = volume,
            .step = std::move(step),
            .attachment = std::move(attachment),
            .client_hangs = client_.hangs(),
            .containers = *containers_,
            .has_pool = bool(current_pool(run.view)),
            .connects = connects,
            .has_abandoned_snapshot = !is_missing(snapshot + ".lock") && !lock_holder(snapshot),
            .snapshot_removal = snapshot_removal_.observe(run),
            .now = run.now};
  }

  Result<std::optional<Attachment>> read_attachment(const SyncRun& run) {
    if (is_missing(folder_)) return std::optional<Attachment>();

    // The record is not synced, so a crash of the machine can damage it. The client has ended then,
    // and an attachment without a uid is discarded.
    const auto stored = read_record<AttachmentRecord>(folder_);
    if (!stored.ok() && stored.status().code() != Code::bad_request) return stored.status();
    if (!stored.ok() || !stored->has_value()) return std::optional(Attachment());

    const AttachmentRecord& record = **stored;
    const bool client_runs = qemu_nbd_.runs(run, folder_ + "/qemu-nbd");
    const bool has_device = record.device || nbdfuse_.runs(run, folder_ + "/nbdfuse");
    const bool works = client_runs && has_device && !has_new_errors(record);
    Attachment attachment{.uid = record.uid,
                          .epoch = record.epoch,
                          .client = works ? record.client.value_or("") : "",
                          .mounted_bytes = record.mounted_bytes.value_or(0)};
    if (attachment.mounted_bytes > 0) meter_.fill(attachment, folder_ + "/mount", run.now);
    return std::optional(attachment);
  }

  Status act(const SyncRun& run, const objects::Typed<ReplicatedVolume>& volume,
             const MountInput& input, const MountDecision& decision) {
    run.wake_at(decision.wake_at);
    if (!decision.failure.empty()) log_failure(name_, decision.failure);
    if (input.snapshot_removal.has_failed())
      log_failure(name_, input.snapshot_removal.result->status().message());

    if (decision.has_new_epoch) containers_ = std::make_shared<std::atomic<Containers>>();
    if (decision.stops_containers) stop_containers(run, volume->status.writer.pods, containers_);
    if (decision.step) start(run, *decision.step);
    if (decision.snapshot_removal) {
      SHOAL_ASSIGN(const CephAccess access, volume_access(run));
      snapshot_removal_.start(run, *decision.snapshot_removal, access);
    }

    if (!decision.status) return {};
    ReplicatedVolume next = *volume;
    next.status = *decision.status;
    return writes_.write(run, volume.revision, only(objects::update_status_of(std::move(next))));
  }

  void start(const SyncRun& run, const PlannedStep& step) {
    std::optional<CephAccess> access;
    if (std::holds_alternative<ConnectVolume>(step.request)) {
      const Result<CephAccess> found = volume_access(run);
      if (!found.ok()) {
        log_failure(name_, found.status().message());
        note_failure(memory_, found.status().message(), run.now);
        return run.wake_at(run.now);
      }
      access = *found;
      client_ = {};
    } else if (std::holds_alternative<DiscardVolume>(step.request)) {
      client_ = {};
    }

    log_info("volume_step", {{"volume", name_}, {"step", step_name(step.request)}});
    step_.start(run, step, access);
  }

  // The decision asks for such a step only if there is a pool.
  Result<CephAccess> volume_access(const SyncRun& run) const {
    return access_with(run.view, *current_pool(run.view), volume_secret(name_));
  }

  const std::string name_;
  const std::string folder_;
  MountMemory memory_;
  Step step_ = Step::for_volume(name_);
  bool is_backing_off_ = false;  // the state of step_ in the last run
  Step snapshot_removal_ = Step::for_volume(name_);
  // The runtime's thread sets it. Each epoch has its own, so a late answer does not count.
  SharedContainers containers_ = std::make_shared<std::atomic<Containers>>();
  ProcessWatch qemu_nbd_;
  ProcessWatch nbdfuse_;
  ClientWatch client_;
  VolumeMeter meter_;
  StatusWrites writes_;
};

class MountSync final : public node::Sync {
 public:
  explicit MountSync(StorageSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const SyncRun run{setup_, view, context(), verify};
    add_jobs(run);
    if (jobs_.empty()) return {};

    // No event reports a client that hangs, an error of a file system, or a backup that was killed.
    // So the Sync checks the health of its volumes regularly.
    if (run.now >= next_health_check_) {
      next_health_check_ = run.now + ClientWatch::sample_every;
      for (auto& [name, job] : jobs_) job.sample_client();
    }
    run.wake_at(next_health_check_);

    Status first_error;
    for (auto& [name, job] : jobs_) {
      const Status status = job.advance(run, count_connects());
      if (first_error.ok()) first_error = status;
    }
    std::erase_if(jobs_, [&](const auto& entry) { return entry.second.is_obsolete(run.now); });
    return first_error;
  }

 private:
  void add_jobs(const SyncRun& run) {
    if (run.verify) {
      std::error_code missing;
      const std::string parent = setup_.volumes_dir + "/.replicated";
      for (const auto& entry : std::filesystem::directory_iterator(parent, missing))
        add_job(entry.path().filename());
    }

    // A worker has no index of writers, so this reads all volumes.
    std::shared_ptr<const Space> space;
    (void)objects::read_leniently([&] { space = run.view.derived<Space>(); });
    for (const auto& volume : space->volumes)
      if (volume->status.writer.node == setup_.node) add_job(volume->metadata.name);
  }

  void add_job(const std::string& name) { jobs_.try_emplace(name, setup_, name); }

  int count_connects() const {
    const auto connects = [](const auto& entry) { return entry.second.runs(NodeStep::connect); };
    return int(std::ranges::count_if(jobs_, connects));
  }

  const StorageSetup setup_;
  std::map<std::string, MountJob> jobs_;  // by the name of the volume
  MonoTime next_health_check_;
};

}  // namespace

node::SyncSpec mount_sync(const StorageSetup& setup) {
  return {.name = "ceph-mounts", .sources = {pools_prefix, volumes_prefix}, .make = [setup] {
            return std::make_unique<MountSync>(setup);
          }};
}

}  // namespace shoal::replicated
