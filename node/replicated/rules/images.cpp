#include "node/replicated/rules/images.hpp"

#include <algorithm>

#include "schema/base/invariant.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::replicated {
namespace {

// The steps that run at a time. Each ImageWork has its own places, so copies delay no fence,
// creation or removal. Apart from fences, one node works for the whole cluster: whoever may clone,
// snapshot or delete large volumes can make the copies or removals of all namespaces wait.
constexpr int fences_max = 8;
constexpr int other_steps_max = 2;
// Other nodes fence too if the host has not done it by then, because it may not reach Ceph.
constexpr Duration fence_help_after = 2s;

bool is_deleted(const ReplicatedVolume& volume) {
  return !volume.metadata.deletionTimestamp.is_zero();
}

bool awaits_cleanup(const ReplicatedVolume& volume) {
  return is_deleted(volume) && std::ranges::count(volume.metadata.finalizers, data_finalizer) > 0;
}

bool may_have_image(const ImageInput& input) {
  const ReplicatedVolumeStatus& status = input.volume.status;
  const bool is_lost = !status.pool.empty() && status.pool != input.pool_id;
  return !is_lost && status.reservedBytes != 0;
}

// Returns the source of a copy that is not complete, or "".
std::string unfinished_source(const ReplicatedVolume& volume) {
  return volume.status.pool.empty() && !volume.spec.forRestore ? volume.spec.source : "";
}

ImageWork needed_work(const ImageInput& input) {
  const ReplicatedVolume& volume = input.volume;
  if (volume.status.writer.phase == phase::fencing) return ImageWork::fence;
  if (may_delete_image(input)) return ImageWork::remove;
  if (awaits_cleanup(volume) && !may_have_image(input)) return ImageWork::forget;

  const bool awaits_image =
      !is_deleted(volume) && volume.status.pool.empty() && volume.status.reservedBytes != 0;
  if (!awaits_image) return ImageWork::none;
  if (unfinished_source(volume).empty()) return ImageWork::create;
  // A copy must include what the last pod of its source has written without syncing it.
  return input.source_is_releasing ? ImageWork::none : ImageWork::copy;
}

ImagePurpose own_purpose(const ImageInput& input) {
  const ImageWork work = needed_work(input);
  const bool helps = input.has_monitor && work == ImageWork::fence;
  if (work == ImageWork::none || !(input.is_host || helps)) return {};

  const VolumeWriter& writer = input.volume.status.writer;
  return {.work = work, .pool_id = input.pool_id, .epoch = writer.epoch, .client = writer.client};
}

bool has_place(const ImageInput& input, ImageWork work) {
  const int busy = input.busy.contains(work) ? input.busy.at(work) : 0;
  return busy < (work == ImageWork::fence ? fences_max : other_steps_max);
}

PlannedStep step_for(ImageWork work, const ReplicatedVolume& volume) {
  const std::string& name = volume.metadata.name;
  const VolumeWriter& writer = volume.status.writer;
  if (work == ImageWork::fence)
    return {FenceWriter{.volume = name,
                        .epoch = writer.epoch,
                        .client = writer.client,
                        .stopped = writer.stopped},
            "the epoch of the writer ends"};
  if (work == ImageWork::remove)
    return {DeleteImage{.volume = name, .source = unfinished_source(volume)},
            "the volume is deleted, and nothing uses it"};

  SHOAL_INVARIANT(volume.status.pool.empty(), "a complete image is never created again");
  return {CreateImage{.volume = name,
                      .source = unfinished_source(volume),
                      .bytes = volume.status.reservedBytes,
                      .epoch = writer.epoch},
          "the volume has space, but no image"};
}

}  // namespace

bool may_delete_image(const ImageInput& input) {
  const bool is_used = !input.volume.status.writer.phase.empty() || input.is_read_by_copy;
  return awaits_cleanup(input.volume) && may_have_image(input) && !is_used;
}

ImageDecision decide_image(const ImageInput& input, ImageMemory previous) {
  ImageDecision decision{.memory = std::move(previous)};
  ImageMemory& memory = decision.memory;
  const ImagePurpose purpose = own_purpose(input);
  decision.has_new_purpose = purpose != memory.purpose;
  if (decision.has_new_purpose) memory = {.purpose = purpose, .since = input.now};
  if (purpose.work == ImageWork::none) return decision;

  const StepStatus step = decision.has_new_purpose ? StepStatus() : input.step;
  if (purpose.work == ImageWork::forget || step.has_succeeded()) memory.is_done = true;
  if (const auto* result = step.returned<VolumeKey>()) memory.key = result->key;
  if (step.has_failed() && step.result->status().message() != input.volume.status.problem)
    decision.problem = step.result->status().message();
  if (memory.is_done || step.state != StepState::ready) return decision;

  const MonoTime start_at = input.is_host ? memory.since : memory.since + fence_help_after;
  if (input.now < start_at)
    decision.wake_at = start_at;
  else if (has_place(input, purpose.work))
    decision.step = step_for(purpose.work, input.volume);
  return decision;
}

}  // namespace shoal::replicated
