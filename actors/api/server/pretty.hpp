#pragma once
// Indents JSON answers if the request has the parameter `pretty`, or comes from a browser, curl or
// wget.

#include <memory>

#include "actors/api/rest/call.hpp"
#include "actors/net/http/exchange.hpp"

namespace shoal::api {

// Returns an exchange that indents complete JSON answers if the client wants that. Streams, such as
// watches, are not indented.
std::shared_ptr<http::Exchange> pretty(const Call& call, std::shared_ptr<http::Exchange> under);

}  // namespace shoal::api
