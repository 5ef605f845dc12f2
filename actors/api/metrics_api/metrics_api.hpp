#pragma once
// The documents of the API group metrics.k8s.io. Pure.

#include "actors/api/rest/call.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "schema/base/json/value.hpp"
#include "storage/objects/view.hpp"

namespace shoal::metrics_api {

inline constexpr const char* metrics_group = "metrics.k8s.io";
inline constexpr const char* metrics_versions[] = {"v1", "v1beta1"};

struct Measurement {
  WallTime time{};
  std::map<Uid, usage::PodUsage> usage;  // of pods, and of machines (machine_key)
};

// The APIResourceList of a version.
json::Value metrics_resources(const std::string& version);

// Answers a get or a list of PodMetrics or NodeMetrics. Objects without a measurement are omitted.
// The usage of a node whose machine is not measured is the sum of its pods.
Result<json::Value> read_metrics(const api::Call& call, const objects::View& view,
                                 const Measurement& measured);

}  // namespace shoal::metrics_api
