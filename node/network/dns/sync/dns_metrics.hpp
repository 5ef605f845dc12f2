#pragma once
// Adds the reports of shoal-dns to the metrics of the node. Thread safe.

#include "schema/base/metrics/metrics.hpp"
#include "schema/base/result.hpp"

namespace shoal::dns {

class DnsMetrics {
 public:
  explicit DnsMetrics(metrics::Registry& registry);
  // Accepts any bytes, because the process handles the queries of tenants.
  Status add(std::string_view report) const;

 private:
  metrics::Family<metrics::Counter>& requests_;
  metrics::Counter& rejected_;
  metrics::Histogram& forward_seconds_;
};

}  // namespace shoal::dns
