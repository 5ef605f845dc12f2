#pragma once
// Reads the profiles from a KubeSchedulerConfiguration of kubescheduler.config.k8s.io/v1.
// docs/reference/scheduler.md lists the supported fields. Pure.

#include <memory>
#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::scheduler {

struct Profiles;

// `text` is YAML or JSON. A field that would have no effect is an error, which names its path.
Result<std::shared_ptr<const Profiles>> read_profiles(std::string_view text);

}  // namespace shoal::scheduler
