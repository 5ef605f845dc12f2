// The Sync that creates, copies and deletes images, and fences writers. rules/images.hpp decides.

#include "actors/controllers/replicated/attachment.hpp"
#include "node/replicated/rules/images.hpp"
#include "node/replicated/rules/pool.hpp"
#include "node/replicated/step.hpp"
#include "schema/base/invariant.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::replicated {
namespace {

// The volumes that may wait for this Sync. Get it with View::derived().
struct PendingImages {
  static constexpr std::string_view sources[] = {volumes_prefix};
  static PendingImages derive(const objects::View& view) {
    PendingImages pending;
    for (const auto& volume : view.list<ReplicatedVolume>("")) {
      const bool lacks_image = volume->status.pool.empty();
      const bool is_deleted = !volume->metadata.deletionTimestamp.is_zero();
      const std::string& writer_phase = volume->status.writer.phase;
      if (lacks_image || is_deleted || writer_phase == phase::fencing)
        pending.volumes[volume->metadata.uid] = volume;
      if (lacks_image) pending.read_by_copies.insert(volume->spec.source);
      if (writer_phase == phase::releasing) pending.releasing.insert(volume->metadata.name);
    }
    return pending;
  }

  std::map<std::string, objects::Typed<ReplicatedVolume>> volumes;  // by uid
  std::set<std::string> read_by_copies;  // the names of the sources of unfinished copies
  std::set<std::string> releasing;       // the names of the volumes in that phase
};

objects::Operation store_key(const objects::View& view, const std::string& volume,
                             const std::string& key) {
  const auto stored = view.get<core::Secret>(secrets_namespace, volume_secret(volume));
  core::Secret secret = stored ? *stored : core::Secret();
  secret.metadata.namespace_ = secrets_namespace;
  secret.metadata.name = volume_secret(volume);
  secret.data["key"] = key;
  return stored ? objects::update_of(std::move(secret)) : objects::create_of(std::move(secret));
}

// Returns the writes that record finished work. The volume and its Secret change together.
std::vector<objects::Operation> record_work(const objects::View& view, ReplicatedVolume volume,
                                            const ImageMemory& done) {
  const std::string name = volume.metadata.name;
  const ImageWork work = done.purpose.work;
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
    volume.status.pool = done.purpose.pool_id;
    volume.status.problem.clear();
  }
  auto writes = only(objects::update_status_of(std::move(volume)));
  writes.push_back(store_key(view, name, done.key));
  return writes;
}

struct ImageJob {
  explicit ImageJob(const std::string& volume) : step(Step::for_volume(volume)) {}

  ImageMemory memory;
  Step step;  // was started for memory.purpose
  StatusWrites writes;
};

class ImageSync final : public node::Sync {
 public:
  explicit ImageSync(StorageSetup setup) : setup_(std::move(setup)) {}

  Status run(const objects::View& view, bool verify) override {
    const SyncRun run{setup_, view, context(), verify};
    const auto pool = current_pool(view);
    std::shared_ptr<const PendingImages> pending;
    const Status read = objects::read_leniently([&] { pending = view.derived<PendingImages>(); });
    std::erase_if(jobs_, [&](auto& job) { return !pool || !pending->volumes.contains(job.first); });
    if (!pool || pending->volumes.empty()) return {};

    const bool is_host = pool_host(*pool, cluster::members_of(view.snapshot())) == setup_.node;
    const auto monitors =
        std::ranges::count(pool->status.monitors, setup_.node, &PoolMonitor::node);
    Status first_error;
    for (const auto& [uid, volume] : pending->volumes) {
      // An unreadable volume may be a copy of this one, or its source. Fences must continue.
      if (!read.ok() && volume->status.writer.phase != phase::fencing) continue;

      ImageJob& job = jobs_.try_emplace(uid, volume->metadata.name).first->second;
      const ImageInput input{
          .volume = *volume,
          .pool_id = pool->spec.id,
          .is_read_by_copy = pending->read_by_copies.contains(volume->metadata.name),
          .source_is_releasing = pending->releasing.contains(volume->spec.source),
          .is_host = is_host,
          .has_monitor = monitors > 0,
          .step = job.step.observe(run),
          .busy = steps_beside(job),
          .now = run.now};
      const Status status = advance(run, *pool, volume.revision, input, job);
      if (first_error.ok()) first_error = status;
      if (job.memory.purpose.work == ImageWork::none) jobs_.erase(uid);
    }
    return first_error;
  }

 private:
  std::map<ImageWork, int> steps_beside(const ImageJob& own) const {
    std::map<ImageWork, int> counts;
    for (const auto& [uid, job] : jobs_)
      if (&job != &own && job.step.is_running()) ++counts[job.memory.purpose.work];
    return counts;
  }

  static Status advance(const SyncRun& run, const StoragePool& pool, Revision version,
                        const ImageInput& input, ImageJob& job) {
    const ReplicatedVolume& volume = input.volume;
    const ImageDecision decision = decide_image(input, job.memory);
    if (decision.has_new_purpose) job = ImageJob(volume.metadata.name);
    const bool has_just_ended = decision.memory.is_done && !job.memory.is_done;
    job.memory = decision.memory;
    run.wake_at(decision.wake_at);

    if (has_just_ended && job.memory.purpose.work == ImageWork::fence)
      log_info("volume_fenced",
               {{"volume", volume.metadata.name}, {"writer", volume.status.writer.node}});
    if (job.memory.is_done)
      return job.writes.write(run, version, record_work(run.view, volume, job.memory));

    if (decision.problem) {
      ReplicatedVolume next = volume;
      next.status.problem = *decision.problem;
      return job.writes.write(run, version, only(objects::update_status_of(std::move(next))));
    }

    if (!decision.step) return {};
    SHOAL_ASSIGN(const CephAccess access, access_with(run.view, pool, pool_secret(pool.spec.id)));
    if (std::holds_alternative<DeleteImage>(decision.step->request))
      SHOAL_INVARIANT(may_delete_image(input), "only a deleted and unused volume loses its image");
    job.step.start(run, *decision.step, access);
    return {};
  }

  const StorageSetup setup_;
  std::map<std::string, ImageJob> jobs_;  // by the uid of each volume on which this node works
};

}  // namespace

node::SyncSpec image_sync(const StorageSetup& setup) {
  return {.name = "ceph-images", .sources = {pools_prefix, volumes_prefix}, .make = [setup] {
            return std::make_unique<ImageSync>(setup);
          }};
}

}  // namespace shoal::replicated
