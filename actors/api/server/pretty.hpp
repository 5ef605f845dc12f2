#pragma once
// Prints answers with line breaks for people: if the request has the parameter `pretty`, or comes
// from a browser, curl or wget.

#include <memory>

#include "actors/api/rest/call.hpp"
#include "actors/net/http/exchange.hpp"

namespace shoal::api {

// The same exchange. If the client wants it, JSON in a complete answer is indented. Streams, such
// as watches, are not.
std::shared_ptr<http::Exchange> pretty(const Call& call, std::shared_ptr<http::Exchange> under);

}  // namespace shoal::api
