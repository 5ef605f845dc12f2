// The Sync that creates, copies and deletes images, and fences writers. Several nodes may carry out
// the same step at the same time.

#include "actors/controllers/replicated/attachment.hpp"
#include "node/replicated/rules/pool.hpp"
#include "node/replicated/step.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

enum class ImageWork : uint8_t { none, fence, create, copy, remove, forget };

// The steps that run at a time. Each ImageWork has its own places, so copies delay no fence,
// creation or removal. Apart from fences, one node works for the whole cluster: whoever may clone,
// snapshot or delete large volumes can make the copies or removals of all namespaces wait.
constexpr int fences_max = 8, other_steps_max = 2;
// Other nodes fence too if the host has not done it by then, because it may not reach Ceph.
constexpr Duration fence_help_after = 2s;

// The volumes that wait for this Sync.
struct PendingImages {
  static constexpr std::string_view sources[] = {volumes_prefix};
  static PendingImages derive(const objects::View& view) {
    PendingImages pending;
    for (const auto& volume : view.list<ReplicatedVolume>("")) {
      const auto& status = volume->status;
      if (status.pool.empty()) pending.read.insert(volume->spec.source);
      if (status.pool.empty() || status.writer.phase == phase::fencing ||
          !volume->metadata.deletionTimestamp.is_zero())
        pending.volumes[volume->metadata.uid] = volume;
    }
    return pending;
  }
  std::map<std::string, objects::Typed<ReplicatedVolume>> volumes;  // by uid
  std::set<std::string> read;                                       // by unfinished copies
};

bool begins_as_copy(const ReplicatedVolume& volume) {
  return volume.status.pool.empty() && !volume.spec.source.empty() && !volume.spec.forRestore;
}

ImageWork work_for(const objects::View& view, const StoragePool& pool,
                   const ReplicatedVolume& volume) {
  const auto& status = volume.status;
  const bool lost = !status.pool.empty() && status.pool != pool.spec.id;
  if (status.writer.phase == phase::fencing) return ImageWork::fence;
  if (!volume.metadata.deletionTimestamp.is_zero()) {
    if (!std::ranges::count(volume.metadata.finalizers, data_finalizer)) return ImageWork::none;
    if (lost || status.reservedBytes == 0) return ImageWork::forget;
    const bool used = !status.writer.phase.empty() ||
                      view.derived<PendingImages>()->read.contains(volume.metadata.name);
    return used ? ImageWork::none : ImageWork::remove;
  }
  if (status.reservedBytes == 0) return ImageWork::none;
  if (!begins_as_copy(volume)) return ImageWork::create;
  // A copy includes what the last pod of its source has written without syncing it.
  const auto source = view.get<ReplicatedVolume>("", volume.spec.source);
  return source && source->status.writer.phase == phase::releasing ? ImageWork::none
                                                                   : ImageWork::copy;
}

objects::Operation store_key(const objects::View& view, const std::string& volume,
                             const std::string& key) {
  const auto stored = view.get<core::Secret>(secrets_namespace, volume_secret(volume));
  core::Secret secret = stored ? *stored : core::Secret();
  secret.metadata.namespace_ = secrets_namespace;
  secret.metadata.name = volume_secret(volume);
  secret.data["key"] = key;
  return stored ? objects::update_of(std::move(secret)) : objects::create_of(std::move(secret));
}

std::vector<objects::Operation> record_work(const objects::View& view, const StoragePool& pool,
                                            ReplicatedVolume volume, ImageWork work,
                                            const std::string& key) {
  const std::string name = volume.metadata.name;
  if (work == ImageWork::remove || work == ImageWork::forget) {
    std::erase(volume.metadata.finalizers, data_finalizer);
    auto writes = only(objects::update_of(std::move(volume)));
    if (const auto secret = view.get<core::Secret>(secrets_namespace, volume_secret(name)))
      writes.push_back(objects::remove_of(*secret));
    return writes;
  }
  if (work == ImageWork::fence) {
    volume.status = after_fence(volume.status);
  } else {
    volume.status.pool = pool.spec.id;
    volume.status.problem.clear();
  }
  auto writes = only(objects::update_status_of(std::move(volume)));
  writes.push_back(store_key(view, name, key));
  return writes;
}

struct ImageJob {
  // A result counts only for the work, the pool, the epoch and the client that it was started for.
  std::tuple<ImageWork, std::string, int64_t, std::string> purpose;
  MonoTime since;
  Step step;
  std::optional<Result<json::Value>> result;
  StatusWrites writes;
  ImageWork work() const { return std::get<ImageWork>(purpose); }
};

class ImageSync final : public node::Sync {
 public:
  explicit ImageSync(StorageSetup setup) : setup_(std::move(setup)) {}
  bool in_progress() const override { return !jobs_.empty(); }

  Status run(const objects::View& view, bool) override {
    const auto pool = current_pool(view);
    std::shared_ptr<const PendingImages> pending;
    const Status read = objects::read_leniently([&] { pending = view.derived<PendingImages>(); });
    std::erase_if(jobs_, [&](auto& job) { return !pool || !pending->volumes.contains(job.first); });
    if (!pool || pending->volumes.empty()) return {};
    const bool is_host = pool_host(*pool, cluster::members_of(view.snapshot())) == setup_.node;
    const bool helps = std::ranges::count(pool->status.monitors, setup_.node, &PoolMonitor::node);
    const MonoTime now = setup_.clock->mono();
    Status first;
    for (const auto& [uid, volume] : pending->volumes) {
      // An unreadable volume may be a copy of this one, or its source. Fences must continue.
      if (!read.ok() && volume->status.writer.phase != phase::fencing) continue;
      const ImageWork work = work_for(view, *pool, *volume);
      if (work == ImageWork::none || !(is_host || (helps && work == ImageWork::fence))) {
        jobs_.erase(uid);
        continue;
      }
      ImageJob& job = jobs_[uid];
      const VolumeWriter& writer = volume->status.writer;
      const std::tuple purpose(work, pool->spec.id, writer.epoch, writer.client);
      if (job.purpose != purpose) job = {purpose, now};
      if (!is_host && now - job.since < fence_help_after) continue;
      if (const Status status = advance(view, *pool, volume, job); first.ok()) first = status;
    }
    return first;
  }

 private:
  Status advance(const objects::View& view, const StoragePool& pool,
                 const objects::Typed<ReplicatedVolume>& volume, ImageJob& job) {
    const MonoTime now = setup_.clock->mono();
    if (job.work() == ImageWork::forget) job.result = json::Value();
    if (auto result = job.step.finish(now)) {
      job.result = std::move(result);
      if (job.result->ok() && job.work() == ImageWork::fence)
        log_info("volume_fenced",
                 {{"volume", volume->metadata.name}, {"writer", volume->status.writer.node}});
      if (!job.result->ok() && volume->status.problem != job.result->status().message()) {
        ReplicatedVolume next = *volume;
        next.status.problem = job.result->status().message();
        return job.writes.write(setup_, view, volume.revision,
                                only(objects::update_status_of(next)));
      }
    }
    if (job.result && job.result->ok())
      return job.writes.write(
          setup_, view, volume.revision,
          record_work(view, pool, *volume, job.work(), json::text_at(**job.result, "key")));
    const auto busy = std::ranges::count_if(jobs_, [&](const auto& other) {
      return other.second.step.running() && other.second.work() == job.work();
    });
    const bool has_room = busy < (job.work() == ImageWork::fence ? fences_max : other_steps_max);
    return has_room && job.step.may_start(now) ? start(view, pool, *volume, job) : Status();
  }

  Status start(const objects::View& view, const StoragePool& pool, const ReplicatedVolume& volume,
               ImageJob& job) const {
    const VolumeWriter& writer = volume.status.writer;
    SHOAL_ASSIGN(const auto request,
                 request_of(view, pool, pool_secret(pool.spec.id),
                            {{"volume", volume.metadata.name},
                             {"source", begins_as_copy(volume) ? volume.spec.source : ""},
                             {"bytes", volume.status.reservedBytes},
                             {"epoch", writer.epoch},
                             {"client", writer.client},
                             {"stopped", writer.stopped}}));
    const char* name = job.work() == ImageWork::fence    ? "fence"
                       : job.work() == ImageWork::remove ? "delete"
                                                         : "create";
    job.step.start(setup_, name, request);
    return {};
  }

  const StorageSetup setup_;
  std::map<std::string, ImageJob> jobs_;  // by uid
};

}  // namespace

node::SyncSpec image_sync(const StorageSetup& setup) {
  return {.name = "ceph-images", .sources = {pools_prefix, volumes_prefix}, .make = [setup] {
            return std::make_unique<ImageSync>(setup);
          }};
}

}  // namespace shoal::replicated
