#include "actors/controllers/replicated/space.hpp"

#include <algorithm>

namespace shoal::replicated {
namespace {

bool is_being_created(const ReplicatedVolume& volume) {
  return volume.status.pool.empty() && volume.status.reservedBytes > 0;
}

int64_t source_bytes(const Space& space, const ReplicatedVolume& volume) {
  const ReplicatedVolume* source = space.find(volume.spec.source);
  return source ? source->status.reservedBytes : 0;
}

// A copy also needs room for a snapshot of its source.
int64_t needed_bytes(const Space& space, const ReplicatedVolume& volume) {
  const int64_t reserved = volume.status.reservedBytes;
  return volume.spec.bytes - reserved + (reserved == 0 ? source_bytes(space, volume) : 0);
}

std::string whole_mebibytes(int64_t bytes) {
  return api::Quantity::bytes(bytes >> 20 << 20).to_string();
}

}  // namespace

Space Space::derive(const objects::View& view) {
  Space space{view.get<StoragePool>("", pool_name), view.list<ReplicatedVolume>("")};
  for (const auto& volume : space.volumes) {
    if (!space.is_lost(*volume)) space.reserved_bytes += volume->status.reservedBytes;
    if (is_being_created(*volume)) space.reserved_bytes += source_bytes(space, *volume);
  }
  return space;
}

const ReplicatedVolume* Space::find(const std::string& name) const {
  const auto found = std::partition_point(
      volumes.begin(), volumes.end(), [&](const auto& each) { return each->metadata.name < name; });
  return found != volumes.end() && (*found)->metadata.name == name ? &**found : nullptr;
}

bool Space::is_lost(const ReplicatedVolume& volume) const {
  if (volume.status.pool.empty()) return false;
  // While the nodes only check whether a new pool could begin, the old one still runs.
  return !pool || volume.status.pool != (pool->spec.id.empty() ? pool->status.id : pool->spec.id);
}

bool Space::is_usable(const ReplicatedVolume& volume) const {
  return !volume.status.pool.empty() && !is_lost(volume) &&
         volume.metadata.deletionTimestamp.is_zero();
}

bool Space::awaits_room(const ReplicatedVolume& volume) const {
  return volume.status.reservedBytes < volume.spec.bytes && !is_lost(volume) &&
         volume.metadata.deletionTimestamp.is_zero();
}

std::string Space::pool_problem() const {
  if (!pool || pool->spec.id.empty())
    return "the cluster has no storage pool; run `shoal storage enable`";
  if (!pool->metadata.deletionTimestamp.is_zero()) return "the storage pool is being deleted";
  if (pool->status.id != pool->spec.id || pool->status.capacityBytes <= 0)
    return "the storage pool is not ready; see `shoal storage status`";
  return "";
}

bool Space::is_too_full_for(const ReplicatedVolume& volume) const {
  return pool_problem().empty() &&
         needed_bytes(*this, volume) > pool->status.capacityBytes - reserved_bytes;
}

std::string Space::refusal(const ReplicatedVolume& volume) const {
  if (std::string problem = pool_problem(); !problem.empty()) return problem;
  if (volume.status.reservedBytes == 0 && volume.metadata.annotations.contains(found_annotation))
    return "";
  const ReplicatedVolume* source = find(volume.spec.source);  // a deleted one waits for its copies
  if (volume.status.reservedBytes == 0 && !volume.spec.source.empty() &&
      (!source || source->status.pool.empty() || is_lost(*source)))
    return "its source is gone, and the copy has not begun";
  // These two rules keep the file system of a copy within its reservation.
  const int64_t temporary = volume.status.reservedBytes == 0 ? source_bytes(*this, volume) : 0;
  if (temporary > volume.spec.bytes)
    return "its source has grown to " + whole_mebibytes(temporary) + "; create it again";
  for (const auto& each : volumes)
    if (each->spec.source == volume.metadata.name && is_being_created(*each))
      return "the volume is being copied, and grows after that";
  const int64_t needed = needed_bytes(*this, volume);
  const int64_t free = std::max<int64_t>(pool->status.capacityBytes - reserved_bytes, 0);
  if (needed <= free) return "";
  return "the storage pool is full: this needs " + whole_mebibytes(needed) +
         (temporary > 0 ? " during the copy" : "") + ", and " + whole_mebibytes(free) + " of " +
         whole_mebibytes(pool->status.capacityBytes) +
         " are free; delete volumes or snapshots, or add a node";
}

}  // namespace shoal::replicated
