#pragma once
// Limits what passes between the client of a replica and a worker, which is not trusted.

#include <functional>
#include <memory>

#include "actors/net/http/exchange.hpp"
#include "schema/base/status.hpp"

namespace shoal::daemon {

// Keeps only the headers that logs, sessions and the pages of the kubelet API need. Cookies and
// other credentials are not among them, in either direction.
http::Headers stream_headers(const http::Headers& headers);

// Returns the exchange for the worker's response. A client would follow a redirect with its own
// credentials, so a redirect is not passed on: the exchange calls `refuse`, which must answer the
// client.
std::shared_ptr<http::Exchange> answered_by_worker(std::shared_ptr<http::Exchange> client,
                                                   std::function<void(const Status&)> refuse);

}  // namespace shoal::daemon
