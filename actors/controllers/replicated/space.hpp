#pragma once
// Space decides which volumes the pool has room for. One full disk stops all of Ceph, so the sum of
// all reservations never exceeds the capacity. Pure.

#include "actors/controllers/replicated/attachment.hpp"
#include "storage/objects/view.hpp"

namespace shoal::replicated {

// Get it with View::derived().
struct Space {
  static constexpr std::string_view sources[] = {"shoal.dev/replicatedvolumes/",
                                                 "shoal.dev/storagepools/"};
  static Space derive(const objects::View& view);

  objects::Typed<StoragePool> pool;
  std::vector<objects::Typed<ReplicatedVolume>> volumes;  // sorted by name
  // Lost volumes do not count. An unfinished copy also counts for a snapshot of its source.
  int64_t reserved_bytes = 0;

  const ReplicatedVolume* find(const std::string& name) const;
  // Whether its image is in a pool that no longer exists.
  bool is_lost(const ReplicatedVolume& volume) const;
  // Whether its image is complete, is in this pool, and is not being deleted.
  bool is_usable(const ReplicatedVolume& volume) const;
  bool awaits_room(const ReplicatedVolume& volume) const;

  // Returns why the pool takes no volumes at all, or "".
  std::string pool_problem() const;
  // Returns why status.reservedBytes cannot be raised to spec.bytes now, or "".
  std::string refusal(const ReplicatedVolume& volume) const;
  // Whether the pool has too little free space for that.
  bool is_too_full_for(const ReplicatedVolume& volume) const;
};

}  // namespace shoal::replicated
