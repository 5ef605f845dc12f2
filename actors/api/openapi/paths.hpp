#pragma once
// Writes the operations of a kind as OpenAPI v3 path items, with the extensions of Kubernetes
// (x-kubernetes-action, x-kubernetes-group-version-kind). Clients read there whether the server
// supports fieldValidation and dryRun, and which types of patches it accepts. Pure.

#include <string>

#include "schema/base/json/writer.hpp"
#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::api {

// Writes members of an open "paths" object: the kind's collection, object and subresources.
void write_paths(const schema::Kind& kind, json::Writer& out);

}  // namespace shoal::api
