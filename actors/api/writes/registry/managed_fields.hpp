#pragma once
// Keeps metadata.managedFields up to date when objects are written. Pure.

#include "actors/api/writes/registry/write.hpp"
#include "schema/apply/managers.hpp"

namespace shoal::api {

// As in Kubernetes, this manager applies the condition Dangling of FlowSchemas.
inline constexpr std::string_view manager_flow_control =
    "api-priority-and-fairness-config-consumer-v1";

// A write to an object, before the server makes its own changes.
struct RecordedWrite {
  const schema::Kind& kind;
  const schema::Box* old;   // nullptr: the object is new
  const schema::Box& next;  // with defaults
  std::string_view subresource;
  // A custom resource before the parts that the request cannot change were restored. As in
  // Kubernetes, managers of other versions lose the fields that differ in it.
  const schema::Box* sent = nullptr;
};

// Returns the managed fields of the object after the write. `sent` are those in the request. They
// replace the stored ones, unless they are empty or invalid.
apply::Entries managed_fields(const WriteContext& context, const RecordedWrite& written,
                              apply::Entries sent);

// Restores the times of the entries if nothing else has changed, so that the object stays as it is.
void keep_times(const schema::Kind& kind, schema::Box& next, const schema::Box& old);

}  // namespace shoal::api
