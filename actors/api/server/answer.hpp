#pragma once
// Sends an Answer as an HTTP response.

#include <memory>

#include "actors/api/rest/call.hpp"
#include "actors/net/http/exchange.hpp"
#include "schema/actor/reply.hpp"

namespace shoal::api {

void respond(http::Exchange& exchange, Answer answer);
// Returns a reply that responds with the answer, or with the error as a Status object in JSON.
Reply<Answer> reply_to(std::shared_ptr<http::Exchange> exchange);

// Returns an exchange that adds Warning headers to a streamed response.
std::shared_ptr<http::Exchange> with_warnings(std::vector<std::string> warnings,
                                              std::shared_ptr<http::Exchange> under);

// Returns an exchange that indents JSON answers if the request has the parameter `pretty`, or comes
// from a browser, curl or wget. Streams, such as watches, are not indented.
std::shared_ptr<http::Exchange> pretty(const Call& call, std::shared_ptr<http::Exchange> under);

}  // namespace shoal::api
