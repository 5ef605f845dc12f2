#pragma once
// Metrics about requests, with the names that Kubernetes uses: number of requests by status code,
// their duration, and requests in progress. measured() wraps an Exchange to collect them. Thread
// safe.

#include <memory>

#include "actors/api/rest/call.hpp"
#include "actors/api/rest/encoding_cache.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"

namespace shoal::api {

class RequestMetrics {
 public:
  // Both arguments must outlive this object and every exchange that it returns.
  RequestMetrics(metrics::Registry& registry, const Clock& clock);

  // Returns an exchange that counts the request when it is answered, or, for a watch, when it ends.
  // The exchange may outlive this object, because a write without an outcome keeps it until the
  // node is destroyed.
  std::shared_ptr<http::Exchange> measured(const Call& call, std::shared_ptr<http::Exchange> under);
  // Returns the counter of events sent by watches like this one.
  metrics::Counter& watch_events(const Call& call);
  // How long the steps of short or long requests waited and ran in their actors.
  struct Steps {
    metrics::Histogram &waited, &ran;
  };
  Steps steps(bool of_long_requests);

 private:
  friend class MeasuredExchange;
  struct Series;
  std::shared_ptr<const Series> series_;
};

void measure_encodings(metrics::Registry& registry, std::shared_ptr<const EncodingCache> encodings);

}  // namespace shoal::api
