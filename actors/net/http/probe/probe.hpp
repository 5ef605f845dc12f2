#pragma once
// Probes: does a TCP port accept, an HTTP address answer, a gRPC server serve? What the agent asks
// of containers, with Kubernetes' rules: a status from 200 to 399 is success, HTTPS is not
// verified, the body is cut, redirects to the same host are followed.

#include <cstdint>
#include <memory>
#include <string>

#include "actors/net/http/message.hpp"
#include "actors/runtime/tasks/task.hpp"
#include "schema/base/status.hpp"
#include "schema/base/time.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::http {

constexpr size_t probe_body_bytes_max = 10 * 1024;

struct HttpProbe {
  std::string host;
  uint16_t port = 0;
  bool tls = false;
  std::string path = "/";
  Headers headers;
  Duration timeout = std::chrono::seconds(1);
  bool any_status = false;  // an answer is enough
};

// All last at most the timeout. Ok is success; the message of a failure is fit for an Event.
Task<Status> probe_http(std::shared_ptr<IoLoop> loop, HttpProbe probe);
// Whether probe_http() has failed with this error because the server does not speak TLS.
bool answered_without_tls(const Status& error);
Task<Status> probe_tcp(std::shared_ptr<IoLoop> loop, std::string host, uint16_t port,
                       Duration timeout);
// Asks the gRPC health service whether `service` (empty: the whole server) is SERVING. The host is
// an address; no TLS.
Task<Status> probe_grpc(std::shared_ptr<IoLoop> loop, std::string host, uint16_t port,
                        std::string service, Duration timeout);

}  // namespace shoal::http
