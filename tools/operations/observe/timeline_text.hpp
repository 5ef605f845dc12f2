#pragma once
// Prints a timeline as a tree: each step stands below the step that caused it. Pure.

#include "schema/kinds/live_inspection.hpp"

namespace shoal::observe {

// Deeper steps are printed as a separate tree below, so that a long rollout fits on the screen.
inline constexpr size_t timeline_depth_max = 12;

// Objects outside `namespace_` are printed with their namespace.
std::string timeline_text(const live::TimelineStatus& timeline, std::string_view namespace_);

}  // namespace shoal::observe
