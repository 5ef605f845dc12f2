#pragma once
// Objects with this annotation (docs/reference/workloads.md) are indexed by their namespace, so
// that a change of a ConfigMap does not cost a scan of all Deployments.

#include <string_view>

namespace shoal::objects {

inline constexpr std::string_view follow_config_annotation = "shoal.dev/follow-config";
inline constexpr std::string_view follow_config_index = "follows-config";

}  // namespace shoal::objects
