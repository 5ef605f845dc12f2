#pragma once
// Evaluates a node's conditions and computes the resulting taints. Pure.

#include <optional>
#include <string_view>
#include <vector>

#include "actors/controllers/framework/node_health_summary.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/affinity.hpp"
#include "schema/kinds/core/node.hpp"

namespace shoal::controllers {

enum class Readiness : uint8_t {
  unreported,  // there is no Ready condition yet, because the node was just created
  ready,       // True
  // False: reported by the node itself, which can therefore still stop its pods gracefully.
  not_ready,
  lost,  // Unknown: the node was declared dead and its epoch was raised, so its reports are refused
};
Readiness readiness_of(const core::Node& node);
// Whether the node has never been ready: its conditions are unchanged since its first report.
bool is_new(const core::Node& node);

// Returns the taints that the node should have: those that follow from its conditions and
// spec.unschedulable, and those that others have added. Existing taints keep their timeAdded.
std::vector<core::Taint> wanted_taints(const core::Node& node, WallTime now);

// toleration.cpp: computes how long a pod tolerates the taints of its node.

struct TimedTaint {
  core::Taint taint;
  WallTime since{};  // by the caller's clock
};

// Returns when a pod must leave because of NoExecute taints: at the start of one that it does not
// tolerate, or when the first of its tolerationSeconds ends. Returns nothing if it may stay.
std::optional<WallTime> must_leave_at(const std::vector<core::Toleration>& tolerations,
                                      const std::vector<TimedTaint>& taints);

}  // namespace shoal::controllers
