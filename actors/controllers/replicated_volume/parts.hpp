#pragma once
// The parts of the two controllers in this folder. Not for other modules.

#include "actors/controllers/framework/ownership.hpp"
#include "actors/controllers/persistent_volume/binder.hpp"
#include "actors/controllers/persistent_volume/volume_claims.hpp"
#include "actors/controllers/replicated/space.hpp"
#include "actors/controllers/replicated/writer.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers::replicated_volume {

using namespace replicated;
using Claim = core::PersistentVolumeClaim;
using core::PersistentVolume;
using objects::Plan;
using objects::Typed;
using objects::View;

// NAMESPACE/NAME of the claim, on a ReplicatedVolume that has never had a PersistentVolume. Only
// such a volume is deleted just because its claim is gone.
inline constexpr const char* pending_claim_key = "shoal.dev/pending-claim";
inline constexpr const char* snapshot_group = "snapshot.storage.k8s.io";
// No watch reports that the source of a copy has become ready.
inline constexpr Duration source_retry = std::chrono::seconds(5);

// Returns the PersistentVolumes with this handle. An administrator can give them any name.
std::vector<Typed<PersistentVolume>> persistent_volumes_of(const View& view,
                                                           const std::string& handle);
// These two return nothing unless the claim and the volume name each other.
Typed<Claim> bound_claim(const View& view, const PersistentVolume& volume);
Typed<PersistentVolume> bound_volume(const View& view, const Claim& claim);

// Rounds the size up to a valid one.
ReplicatedVolume new_replicated_volume(const std::string& name, int64_t bytes);
// These return a usable volume, as the source of a copy.
Result<ReplicatedVolume> data_of_claim(const View& view, const std::string& namespace_,
                                       const std::string& name);
Result<ReplicatedVolume> data_of_snapshot(const View& view, const std::string& namespace_,
                                          const std::string& name);

inline Plan plan_of(objects::Operation operation, std::string why) {
  return plan_with(objects::unit_of(std::move(operation), std::move(why)));
}

Plan plan_claim(const View& view, const Claim& claim, WallTime now);
Plan plan_persistent_volume(const View& view, const PersistentVolume& volume);
Plan plan_writer(const View& view, ReplicatedVolume data, const Inputs& inputs);
Plan plan_snapshot_definitions(const View& view);  // creates the missing ones
bool has_writer_label(const core::Node& node);
bool is_alive(const core::Node& node);

}  // namespace shoal::controllers::replicated_volume
