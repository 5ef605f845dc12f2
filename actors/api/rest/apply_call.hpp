#pragma once
// Server-side apply requests: PATCH with the type application/apply-patch+yaml. Pure.

#include "actors/api/access/request/options.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::api {

// The result if an apply removes the whole content of an object or a list. In Kubernetes it becomes
// null, which the schema of a custom resource then refuses.
enum class Emptied : uint8_t { null, as_configured };

// Merges the configuration in the request's body into the object, or creates the object. The
// configuration is applied to the part of the object that the path names.
Result<PlannedWrite> plan_apply(const WriteContext& context, const objects::View& view,
                                const Call& call, const WriteOptions& options);

// Returns the object after the merge, with its managed fields and before admission. `whole` is the
// configuration with its apiVersion and kind. `existing` is null for a new object.
Result<schema::Box> applied_object(const WriteContext& context, const Call& call,
                                   const WriteOptions& options, const json::Value& whole,
                                   const schema::Box* existing, Emptied emptied = Emptied::null);

// Like plan_apply(), for the subresource scale (apply_scale.cpp).
Result<PlannedWrite> plan_apply_scale(const WriteContext& context, const objects::View& view,
                                      const Call& call, const WriteOptions& options);

// Reads the configuration and checks its type. Duplicate keys are an error or a warning, depending
// on `validation`.
Result<json::Value> read_configuration(const Call& call, FieldValidation validation,
                                       std::vector<std::string>& warnings);
// Adds the name of the object to an error about its fields, like Kubernetes.
Status explained(const Status& error, const Call& call, const json::Value& configuration);

// Returns the field manager of the request: the parameter fieldManager, or the first part of the
// User-Agent.
FieldOwner field_manager(const Call& call);

// Returns the Scale to which a patch is applied. If a custom resource has no replicas field yet,
// the patch must set the replicas; check_patched_scale() checks this.
Result<schema::Box> scale_to_patch(const schema::Kind& kind, const schema::Box& object);
Status check_patched_scale(const schema::Kind& kind, const schema::Box& scale);

}  // namespace shoal::api
