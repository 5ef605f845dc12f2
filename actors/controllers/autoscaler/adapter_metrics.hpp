#pragma once
// Metrics of the types Pods, Object and External come from an adapter: an aggregated API server for
// custom.metrics.k8s.io or external.metrics.k8s.io. These are its requests and responses. Pure.

#include "actors/objects/view.hpp"
#include "actors/usage/usage.hpp"
#include "schema/kinds/autoscaling_v2.hpp"

namespace shoal::controllers {

// Returns the path and query of the request; empty for a metric that nodes measure. `pods` is the
// selector of the autoscaler's target. The path never leaves the namespace.
Result<std::string> adapter_path(const objects::View& view, const std::string& namespace_,
                                 const autoscaling_v2::MetricSpec& metric, const std::string& pods);

// Accepts any bytes. A list without values is an error.
Result<usage::Readings> read_adapter_response(std::string_view body);

}  // namespace shoal::controllers
