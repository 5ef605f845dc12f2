#pragma once
// The metrics of the Ingress (docs/reference/metrics.md). The registry must outlive the object.

#include "schema/base/metrics/metrics.hpp"

namespace shoal::network {

inline constexpr double ingress_seconds[] = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25,
                                             0.5,   1,    2.5,   5,    10,  60};

struct IngressMetrics {
  explicit IngressMetrics(metrics::Registry& registry)
      : requests(registry.counters("shoal_ingress_requests_total",
                                   "Requests that the Ingress of this node has finished",
                                   {"namespace", "route", "code"})),
        durations(
            registry.histograms("shoal_ingress_request_duration_seconds",
                                "Time from the first byte of a request to the end of its response",
                                {"namespace", "route"}, ingress_seconds)),
        reloads(registry.counter("shoal_ingress_reloads_total",
                                 "HAProxy processes that this node has started")),
        connections(registry.gauge("shoal_ingress_connections",
                                   "Connections of clients to the newest HAProxy process")),
        closed_namespaces(registry.gauge("shoal_ingress_closed_namespaces",
                                         "Namespaces with routes that answer 503, because they are "
                                         "too many or HAProxy refuses them")) {}

  metrics::Family<metrics::Counter>& requests;
  metrics::Family<metrics::Histogram>& durations;
  metrics::Counter& reloads;
  metrics::Gauge &connections, &closed_namespaces;
};

}  // namespace shoal::network
