#pragma once
// Checks a pod's selectors, affinity terms, tolerations and host ports against one node. Pure.

#include <string>
#include <vector>

#include "actors/scheduler/model/pod_class.hpp"
#include "schema/kinds/core/tolerations.hpp"

namespace shoal::scheduler {

// A term without requirements matches nothing. The only supported field is metadata.name.
bool matches_term(const core::NodeSelectorTerm& term, const NodeName& node, const Labels& labels);

// Checks nodeSelector and the required node affinity.
bool allows_node(const PodClass& pod, const NodeName& node, const Labels& labels);

// Returns the only node that can match, if the selector names one. This is how pods of DaemonSets
// say where they belong. Otherwise null.
const NodeName* named_node(const core::NodeSelector& selector);

// Returns the first taint with the effect NoSchedule or NoExecute that the pod does not tolerate,
// or null.
const core::Taint* untolerated_taint(const PodClass& pod, const std::vector<core::Taint>& taints);

// Whether two pods with these ports cannot run on the same node.
bool ports_collide(const HostPort& a, const HostPort& b);

}  // namespace shoal::scheduler
