#pragma once
// Keeps a new CustomResourceDefinition from breaking the objects of a cluster.

#include "tools/cli/api_session.hpp"
#include "tools/sdk/project/program.hpp"

namespace shoal::cli {

// Returns `invalid` if the manifest is a definition that would break stored objects, and another
// error if they cannot be read.
Status check_stored_objects(ApiSession& api, const json::Value& manifest,
                            const project::Program& program);

}  // namespace shoal::cli
