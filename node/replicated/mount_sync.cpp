// The Sync that carries out decide_on_node() for each volume that this node has or should have.

#include <filesystem>

#include "actors/controllers/replicated/attachment.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "node/replicated/client_watch.hpp"
#include "node/replicated/step.hpp"
#include "node/replicated/volume_meter.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/read_check.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

// At a time on this node. Many new pods, or a pool that does not answer, can fill the places. Other
// volumes then wait; each step ends within 90 s.
constexpr int connects_max = 8;
// After a failed attachment or expansion. Each attachment costs an entry in Ceph's blocklist.
constexpr Duration attach_pause_min = 500ms, attach_pause_max = 1min;
constexpr Duration client_check_every = 500ms;

Result<std::optional<Attachment>> read_attachment(const std::string& folder) {
  const auto is_missing = [](const std::string& path) {
    return access(path.c_str(), F_OK) != 0 && errno == ENOENT;
  };
  if (is_missing(folder)) return std::optional<Attachment>();
  if (is_missing(folder + "/record.json")) return std::optional(Attachment());
  SHOAL_ASSIGN(const auto text, read_whole_file(folder + "/record.json"));
  const json::Value record = json::parse_or_null(text);
  // A file system with errors has become read-only. The next attachment checks it.
  const std::string errors = read_file(json::text_at(record, "errors_file"));
  const bool runs = (errors.empty() || errors == json::text_at(record, "errors")) &&
                    check_daemon(folder + "/qemu-nbd") &&
                    (json::at(record, "device").is_text() || check_daemon(folder + "/nbdfuse"));
  return std::optional(Attachment{json::text_at(record, "uid"), json::integer_at(record, "epoch"),
                                  runs ? json::text_at(record, "client") : "",
                                  json::integer_at(record, "mounted_bytes")});
}

enum class Containers : uint8_t { may_run, asked, stopped };

// Kills the running containers of these pods. They can only have the mount of an earlier epoch.
void stop_containers(const runtime::RuntimeRef& ref, const std::vector<std::string>& pods,
                     const std::shared_ptr<std::atomic<Containers>>& state) {
  using All = std::vector<runtime::SandboxStatus>;
  *state = Containers::asked;
  const Reply<All> reply([=](const Result<All>& sandboxes) {
    bool stopped = sandboxes.ok();
    for (const auto& sandbox : sandboxes.ok() ? *sandboxes : All())
      for (const auto& each : sandbox.containers) {
        if (each.state != runtime::ContainerState::running ||
            !std::ranges::count(pods, sandbox.uid))
          continue;
        stopped = false;
        runtime::ask(ref, runtime::StopContainer{{sandbox.uid, each.name, each.attempt}});
      }
    *state = stopped ? Containers::stopped : Containers::may_run;
  });
  runtime::ask(ref, runtime::ListSandboxes{reply});
}

struct MountJob {
  std::optional<int64_t> epoch;  // for which this node is the writer
  std::string failure;           // in this epoch
  std::shared_ptr<std::atomic<Containers>> containers;
  Step step;
  NodeStep running = NodeStep::none;
  Step snapshot_removal;  // runs beside `step`, so it delays no release
  Duration pause{};
  MonoTime attach_at, check_at;
  Revision checked;  // the version of the volume that needs nothing until check_at
  VolumeMeter meter;
  ClientWatch client;
  StatusWrites writes;
};

class MountSync final : public node::Sync {
 public:
  explicit MountSync(StorageSetup setup) : setup_(std::move(setup)) {}
  bool in_progress() const override { return !jobs_.empty(); }

  Status run(const objects::View& view, bool verify) override {
    std::error_code missing;
    if (verify)
      for (const auto& entry : std::filesystem::directory_iterator(folder(""), missing))
        jobs_.try_emplace(entry.path().filename());
    // A worker has no index of writers.
    std::shared_ptr<const Space> space;  // advance() leaves an unreadable volume as it is
    (void)objects::read_leniently([&] { space = view.derived<Space>(); });
    for (const auto& volume : space->volumes)
      if (volume->status.writer.node == setup_.node) jobs_.try_emplace(volume->metadata.name);
    const MonoTime now = setup_.clock->mono();
    Status first;
    for (auto& [name, job] : jobs_)
      if (const Status status = advance(view, name, job, now); first.ok()) first = status;
    std::erase_if(jobs_, [&](const auto& each) {
      const MountJob& job = each.second;
      return !job.epoch && job.step.may_start(now) && now >= job.attach_at + job.pause;
    });
    return first;
  }

 private:
  std::string folder(const std::string& volume) const {
    return setup_.volumes_dir + "/.replicated/" + volume;
  }

  static void collect(const std::string& name, MountJob& job, MonoTime now) {
    const auto result = job.step.finish(now);
    if (!result) return;
    const NodeStep step = std::exchange(job.running, NodeStep::none);
    job.meter = {};
    if (!result->ok()) return fail(name, job, result->status(), now);
    if (step == NodeStep::mount) job.pause = {};
  }

  static void fail(const std::string& name, MountJob& job, const Status& status, MonoTime now) {
    log_warning("volume_step_failed", {{"volume", name}, {"error", status.message()}});
    job.failure = status.message();
    job.pause = std::clamp(2 * job.pause, attach_pause_min, attach_pause_max);
    job.attach_at = now + job.pause;
  }

  Status advance(const objects::View& view, const std::string& name, MountJob& job, MonoTime now) {
    const objects::ReadCheck reads;
    const auto volume = view.get<ReplicatedVolume>("", name);
    SHOAL_TRY(reads.status());
    if (volume.revision == job.checked && now < job.check_at) return {};
    collect(name, job, now);
    const VolumeWriter writer = volume ? volume->status.writer : VolumeWriter();
    const bool is_writer = writer.node == setup_.node && writer.phase != phase::fencing;
    const auto epoch = is_writer ? std::optional(writer.epoch) : std::nullopt;
    if (std::exchange(job.epoch, epoch) != epoch) {
      job.failure.clear();
      job.containers = std::make_shared<std::atomic<Containers>>();
      if (job.step.running()) start(job, NodeStep::discard, json::Members{{"volume", name}});
    }
    // The steps that start and end a client have short timeouts of their own.
    if (job.running == NodeStep::connect || job.running == NodeStep::discard) {
      job.client = {};
    } else if (job.client.hangs(folder(name), now)) {
      job.client = {};
      fail(name, job, Status(Code::unavailable, "the client of the volume hung, and is replaced"),
           now);
      start(job, NodeStep::discard, json::Members{{"volume", name}});
    }
    if (job.step.running()) return {};
    SHOAL_ASSIGN(auto attachment, read_attachment(folder(name)));
    if (attachment && attachment->mounted_bytes > 0)
      job.meter.fill(*attachment, folder(name) + "/mount", now);
    if (attachment && attachment->mounted_bytes > 0 && writer.phase == phase::mounted &&
        volume->status.problem == job.failure && now >= job.attach_at)
      job.failure.clear();  // repeats an expansion
    const auto decision = decide_on_node(setup_.node, volume.value.get(), attachment, job.failure);
    if (decision.step == NodeStep::none) {
      job.checked = volume.revision;
      job.check_at = now + client_check_every;
      if (is_writer && writer.phase == phase::mounted)
        return drop_abandoned_snapshot(view, name, job.snapshot_removal, now);
    } else if (decision.step == NodeStep::report) {
      ReplicatedVolume next = *volume;
      next.status = decision.status;
      return job.writes.write(setup_, view, volume.revision, only(objects::update_status_of(next)));
    } else if (decision.step == NodeStep::connect) {
      connect(view, *volume, job, now);
    } else if (job.step.may_start(now)) {
      start(job, decision.step, volume ? fields_of(*volume) : json::Members{{"volume", name}});
    }
    return {};
  }

  void connect(const objects::View& view, const ReplicatedVolume& volume, MountJob& job,
               MonoTime now) {
    if (*job.containers == Containers::may_run)
      stop_containers(setup_.runtime, volume.status.writer.pods, job.containers);
    const auto pool = current_pool(view);
    const auto busy = std::ranges::count_if(
        jobs_, [](const auto& other) { return other.second.running == NodeStep::connect; });
    if (*job.containers != Containers::stopped || !pool || now < job.attach_at ||
        busy >= connects_max)
      return;
    const std::string& name = volume.metadata.name;
    const auto request = request_of(view, *pool, volume_secret(name), fields_of(volume));
    if (!request.ok()) return fail(name, job, request.status(), now);
    start(job, NodeStep::connect, *request);
  }

  // A backup that was killed leaves its lock file behind (shoal_ceph/snapshots.py).
  Status drop_abandoned_snapshot(const objects::View& view, const std::string& name, Step& step,
                                 MonoTime now) const {
    if (const auto result = step.finish(now); result && !result->ok())
      log_warning("volume_step_failed", {{"volume", name}, {"error", result->status().message()}});
    const std::string holder = folder(name) + "/snapshot";
    const bool is_abandoned =
        access((holder + ".lock").c_str(), F_OK) == 0 && !check_daemon(holder);
    const auto pool = current_pool(view);
    if (!is_abandoned || !pool || !step.may_start(now)) return {};
    SHOAL_ASSIGN(const auto request,
                 request_of(view, *pool, volume_secret(name), {{"volume", name}}));
    step.start(setup_, "drop_snapshot", request);
    return {};
  }

  static json::Members fields_of(const ReplicatedVolume& volume) {
    const auto& status = volume.status;
    const auto* repair = volume.metadata.annotations.get(repair_annotation);
    return {{"volume", volume.metadata.name},        {"uid", volume.metadata.uid},
            {"epoch", status.writer.epoch},          {"client", status.writer.client},
            {"bytes", status.reservedBytes},         {"is_new", status.fileSystemBytes == 0},
            {"repair", repair && *repair == "true"}, {"for_restore", volume.spec.forRestore}};
  }

  void start(MountJob& job, NodeStep step, const json::Value& request) const {
    const char* name = step == NodeStep::connect   ? "connect"
                       : step == NodeStep::mount   ? "mount"
                       : step == NodeStep::release ? "release"
                                                   : "discard";
    log_info("volume_step", {{"volume", json::text_at(request, "volume")}, {"step", name}});
    job.running = step;
    job.step.start(setup_, name, request);
  }

  const StorageSetup setup_;
  std::map<std::string, MountJob> jobs_;  // by the name of the volume
};

}  // namespace

node::SyncSpec mount_sync(const StorageSetup& setup) {
  return {.name = "ceph-mounts",
          .sources = {volumes_prefix},
          .make = [setup] { return std::make_unique<MountSync>(setup); },
          .poll_gap = 100ms};
}

}  // namespace shoal::replicated
