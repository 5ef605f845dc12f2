#pragma once
// Events of the group events.k8s.io are stored as core events: both groups show the same objects.

#include "schema/kinds/common/behaviour.hpp"

namespace shoal {

extern const Conversion event_conversion;

}  // namespace shoal
