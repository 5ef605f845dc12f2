#pragma once
// The options of a write as admission plugins see them. Pure.

#include "actors/access/request/options.hpp"
#include "actors/apiserver/rest/call.hpp"
#include "actors/writes/registry/write.hpp"
#include "schema/base/json/value.hpp"

namespace shoal::api {

// Returns the fields of CreateOptions, UpdateOptions or DeleteOptions that the request sets.
json::Value admission_options(const Call& call, const WriteOptions& options,
                              const RemoveOptions& removal);

}  // namespace shoal::api
