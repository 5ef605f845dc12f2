#pragma once
// The subresource scale: the replicas of an object as an autoscaling::Scale. The managed fields of
// a scale are those of the object that concern its replicas, and are stored with the object. Pure.

#include "actors/api/writes/registry/write.hpp"
#include "schema/apply/managers.hpp"

namespace shoal::api {

inline constexpr std::string_view scale_version = "autoscaling/v1";

// Fails if a custom resource lacks the field that holds its replicas.
Result<schema::Box> scale_of(const schema::Kind& kind, const schema::Box& object);
// Returns the object with the replicas, and the expected version, of the scale.
Result<schema::Box> scaled(const schema::Kind& kind, const schema::Box& object,
                           const schema::Box& scale);

// Returns the managed fields entries that own the replicas, converted to the paths of a Scale.
apply::Entries entries_of_scale(const schema::Kind& kind, const apply::Entries& entries);
// Merges the entries of the Scale back into the object's entries. As in Kubernetes, new entries get
// no time.
apply::Entries merged_entries(const schema::Kind& kind, apply::Entries entries,
                              apply::Entries of_scale);

// Sets the replicas. Admission sees only the Scale. With `managed`, the object gets these managed
// fields.
Result<PlannedWrite> plan_scale(const WriteContext& context, const objects::View& view,
                                const schema::Kind& kind, const std::string& namespace_,
                                const std::string& name, const schema::Box& scale,
                                const apply::Entries* managed = nullptr);

}  // namespace shoal::api
