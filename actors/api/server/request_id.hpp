#pragma once
// Generates request ids. The response carries the id in the header Audit-Id. Messages between
// actors, the log entry of a write and the node's log lines carry it too, so that they can be
// correlated. Events have no id: they report failed writes of controllers, which no request has
// caused.

#include <atomic>
#include <memory>
#include <string>

#include "actors/api/rest/call.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/base/random.hpp"

namespace shoal::api {

// Thread safe. Servers with different random seeds do not give the same id twice. An id grants
// nothing, so ids come from the predictable generator, which is cheaper.
class RequestIds {
 public:
  explicit RequestIds(Seed seed) : seed_(Random(seed).next()) {}
  TraceId next();

 private:
  const Seed seed_;
  std::atomic<uint64_t> given_{0};
};

std::string print(TraceId id);  // 16 hexadecimal digits

// Returns an exchange that adds the call's id to the response, and logs the response.
std::shared_ptr<http::Exchange> with_request_id(const Call& call,
                                                std::shared_ptr<http::Exchange> under);

}  // namespace shoal::api
