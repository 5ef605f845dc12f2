#pragma once
// Decides whether a new CustomResourceDefinition would break the objects that a cluster stores.
// Pure.

#include <functional>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::project {

inline constexpr size_t breaking_changes_max = 10;

// Calls `visit` with each object of the kind, in this version.
using EachObject = std::function<Status(const std::string& version,
                                        const std::function<void(const json::Value&)>& visit)>;

// Converts an object with the new program.
using ConvertObject =
    std::function<Result<json::Value>(const json::Value&, const std::string& api_version)>;

// Returns a sentence for each stored version that `next` lacks, and for each object that would lose
// a field or become invalid in a stored version. `live` is null if the kind is not defined yet.
// If the storage version changes, each object must also be valid after its conversion.
Result<std::vector<std::string>> breaking_changes(const json::Value& live, const json::Value& next,
                                                  const EachObject& each_object,
                                                  const ConvertObject& convert = {});

// Returns the openAPIV3Schema of a version, or null.
const json::Value& schema_in(const json::Value& definition, const std::string& version);

}  // namespace shoal::project
