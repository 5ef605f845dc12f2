#pragma once
// The subresource scale of custom resources. Pure.

#include <string>
#include <vector>

#include "schema/custom/schema.hpp"

namespace shoal::custom {

// The paths of an object's number of replicas and of its label selector, for example
// .spec.replicas. Empty: there is none.
struct ScalePaths {
  std::string spec_replicas, status_replicas, label_selector;
};

// Returns the value at a path of names with dots, or nullptr.
const json::Value* value_at(const json::Value& object, std::string_view path);

// Checks the values that the subresource scale shows.
void validate_scale(const json::Value& object, const ScalePaths& paths, Part part,
                    std::vector<Cause>& causes);

}  // namespace shoal::custom
