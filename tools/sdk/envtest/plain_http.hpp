#pragma once
// HTTP between the programs etcd and kube-apiserver of this folder, and from the health check of a
// test environment: one GET for each connection, without TLS, on this machine.

#include <functional>
#include <string>
#include <string_view>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::envtest {

struct HttpAddress {
  std::string ip;
  uint16_t port = 0;
};
// Accepts http://IP:PORT and http://localhost:PORT.
Result<HttpAddress> parse_http_address(std::string_view url);

// Returns the body for a path, or nothing if there is no such path.
using Answers = std::function<std::string(std::string_view path)>;
// Answers one client after the other. A client that sends no request is disconnected after a
// second. Returns only if listening fails.
Status serve_http(const HttpAddress& address, const Answers& answers);

// Returns the body. Tries again until `timeout` while nobody listens at the address.
Result<std::string> get_http(const HttpAddress& address, std::string_view path, Duration timeout);

}  // namespace shoal::envtest
