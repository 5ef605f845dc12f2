#pragma once
// Functions that HTTP/1.1 and HTTP/2 share: they refuse a request before it reaches the API server.
// Bodies are passed on as they were sent: like Kubernetes, the API does not decompress them.

#include <string>
#include <string_view>

#include "actors/net/http/message.hpp"

namespace shoal::http {

// Returns a metav1.Status in JSON. Characters of `why` that are not plain ASCII are removed.
Response refusal(int status, std::string_view why);
// The message for a body that is refused with status 413.
std::string too_large(size_t body_bytes_max);

}  // namespace shoal::http
