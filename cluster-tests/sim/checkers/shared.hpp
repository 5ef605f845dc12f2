#pragma once
// The checkers that the simulator shares with `shoal chaos`, under their short names.

#include "actors/chaos/checkers/api_answers.hpp"
#include "actors/chaos/checkers/api_watch.hpp"
#include "actors/chaos/checkers/failover.hpp"

namespace shoal::sim {

using chaos::ApiAnswer, chaos::ApiCall, chaos::ApiEvent, chaos::ApiHistory, chaos::ApiObject;
using chaos::ApiRequest, chaos::ApiVerb, chaos::ApiWatch, chaos::NamespaceState;
using chaos::ClusterSample, chaos::FailoverChecker, chaos::Health, chaos::NodeSample;
using chaos::config_map_key, chaos::config_maps_prefix, chaos::seconds_text;
using chaos::Violation, chaos::Violations;

}  // namespace shoal::sim
