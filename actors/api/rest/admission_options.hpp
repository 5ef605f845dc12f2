#pragma once
// The options of a write as admission plugins see them. Pure.

#include "actors/api/access/request/options.hpp"
#include "actors/api/rest/call.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::api {

// Returns the fields of CreateOptions, UpdateOptions or DeleteOptions that the request sets.
json::Value admission_options(const Call& call, const WriteOptions& options,
                              const RemoveOptions& removal);

}  // namespace shoal::api
