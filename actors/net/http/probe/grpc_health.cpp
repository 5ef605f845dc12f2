// The client side of the gRPC health protocol.

#include "actors/net/http/grpc/grpc.hpp"
#include "actors/net/http/probe/probe.hpp"
#include "schema/codec/protobuf/wire.hpp"

namespace shoal::http {
namespace {

constexpr size_t health_answer_bytes_max = 4096;

Status unhealthy(std::string why) {
  return {Code::unavailable, std::move(why)};
}

Status health_verdict(const GrpcAnswer& answer) {
  if (answer.code == GrpcCode::unimplemented)
    return unhealthy(
        "error: this server does not implement the grpc health protocol "
        "(grpc.health.v1.Health): " +
        answer.error);
  if (answer.code != GrpcCode::ok)
    return unhealthy("error: health rpc probe failed: code " + std::to_string(int(answer.code)) +
                     ": " + answer.error);
  // The response has one field, the status. It is left out when it is 0.
  const char* const names[] = {"UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"};
  const std::string& response = answer.response;
  const size_t status = response.size() >= 2 && response[0] == 8 ? uint8_t(response[1]) : 0;
  if (status == 1) return {};
  return unhealthy("service unhealthy (responded with \"" +
                   std::string(status < std::size(names) ? names[status] : "?") + "\")");
}

}  // namespace

Task<Status> probe_grpc(std::shared_ptr<IoLoop> loop, std::string host, uint16_t port,
                        std::string service, Duration timeout) {
  GrpcCall call{host, port, "/grpc.health.v1.Health/Check", {}, timeout, health_answer_bytes_max};
  if (!service.empty()) protobuf::Printer(call.request).bytes_field(1, service);
  const auto answer = co_await call_grpc(loop, call);
  if (answer.ok()) co_return health_verdict(*answer);
  const Status failure = answer.status();
  if (failure.code() == Code::not_found)
    co_return unhealthy("error: failed to connect service at \"" + host + ":" +
                        std::to_string(port) + "\": " + failure.message());
  if (failure.code() == Code::timeout)
    co_return Status(Code::timeout, "timeout: health rpc did not complete in time");
  co_return unhealthy("error: health rpc probe failed: " + failure.message());
}

}  // namespace shoal::http
