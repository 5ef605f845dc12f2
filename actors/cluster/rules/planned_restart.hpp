#pragma once
// An annotation of a Node announces that its shoald is about to restart. While its port refuses
// connections, its machine and its pods still run, so the leader waits longer before it declares
// the node dead. Pure.

#include <map>
#include <set>
#include <string_view>

#include "schema/base/ids.hpp"
#include "schema/base/time.hpp"

namespace shoal::objects {
class View;
}

namespace shoal::cluster {

// Its value is the time that the restart may take, in seconds.
inline constexpr std::string_view planned_restart_annotation = "shoal.dev/planned-restart-seconds";
inline constexpr std::chrono::seconds planned_restart_max = std::chrono::minutes(30);

// Returns those of the `nodes` that have a valid annotation, with their times.
std::map<NodeName, Duration> planned_restarts(const objects::View& view,
                                              const std::set<NodeName>& nodes);

}  // namespace shoal::cluster
