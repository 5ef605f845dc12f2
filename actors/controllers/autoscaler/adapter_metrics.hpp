#pragma once
// Metrics of the types Pods, Object and External come from an adapter: an aggregated API server for
// custom.metrics.k8s.io or external.metrics.k8s.io. If an APIService names a server for
// metrics.k8s.io, such as metrics-server, CPU and memory come from that server instead of from the
// nodes. These functions build the requests to both servers and parse their responses. Pure.

#include "actors/cluster/usage/usage.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "storage/objects/view.hpp"

namespace shoal::controllers {

bool needs_adapter(const objects::View& view, const autoscaling_v2::MetricSpec& metric);

// Returns the path and query of the request; empty for a metric that nodes measure. `pods` is the
// selector of the autoscaler's target. The path never leaves the namespace.
Result<std::string> adapter_path(const objects::View& view, const std::string& namespace_,
                                 const autoscaling_v2::MetricSpec& metric, const std::string& pods);

// Accepts any bytes. A list without values is an error.
Result<usage::Readings> read_adapter_response(std::string_view body);

// Returns the usage of a pod in a response of metrics.k8s.io. Its window starts at the earliest
// time at which the measurement may have begun, because the server and this node cache values.
std::optional<usage::PodUsage> usage_in(const usage::Readings& readings, const std::string& pod);

}  // namespace shoal::controllers
