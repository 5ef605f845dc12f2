#pragma once
// The TCP, HTTP and gRPC probes with which the agent checks containers. They follow the rules of
// Kubernetes: a status from 200 to 399 is a success, HTTPS certificates are not verified, the body
// is truncated, and redirects to the same host are followed.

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
  bool any_status = false;  // every status counts as a success
};

// Each probe ends within its timeout. The message of a failure is suitable for an Event.
Task<Status> probe_http(std::shared_ptr<IoLoop> loop, HttpProbe probe);
// Whether probe_http() has failed with this error because the server does not speak TLS.
bool answered_without_tls(const Status& error);
Task<Status> probe_tcp(std::shared_ptr<IoLoop> loop, std::string host, uint16_t port,
                       Duration timeout);
// Asks the gRPC health service whether `service` (empty: the whole server) is SERVING. `host` must
// be an IP address. The call does not use TLS.
Task<Status> probe_grpc(std::shared_ptr<IoLoop> loop, std::string host, uint16_t port,
                        std::string service, Duration timeout);

}  // namespace shoal::http
