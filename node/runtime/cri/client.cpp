#include "node/runtime/cri/client.hpp"

#include "actors/http_client/grpc.hpp"
#include "schema/json/parse.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr size_t error_bytes_max = 2048;  // errors end up in the status of pods

Code code_of(const http::GrpcAnswer& answer) {
  using http::GrpcCode;
  if (answer.code == GrpcCode::not_found) return Code::not_found;
  if (answer.code == GrpcCode::deadline_exceeded) return Code::timeout;
  if (answer.code == GrpcCode::unimplemented) return Code::method_not_allowed;
  // containerd sends this message without a code while it reloads its containers.
  const bool starting = answer.error == "server is not initialized yet";
  return starting || answer.code == GrpcCode::unavailable ? Code::unavailable : Code::internal;
}

}  // namespace

Result<std::string> Client::call(std::string_view method, const Message& request, Duration timeout,
                                 const std::function<bool()>& cancelled) const {
  const std::string service = method.find("Image") == method.npos ? "Runtime" : "Image";
  const http::GrpcCall call{.host = socket_,
                            .method = "/runtime.v1." + service + "Service/" + std::string(method),
                            .request = request.bytes(),
                            .timeout = timeout,
                            .cancelled = [&] { return closed_ || (cancelled && cancelled()); }};
  if (call.cancelled()) return Status(Code::unavailable, "context canceled");
  auto answer = http::call_grpc(call);
  if (answer.status().code() == Code::not_found)
    return Status(Code::unavailable, "cannot connect to the container runtime at " + socket_ +
                                         ": " + answer.status().message());
  SHOAL_TRY(answer);
  if (answer->code != http::GrpcCode::ok)
    return Status(code_of(*answer), json::repair_utf8(answer->error.substr(0, error_bytes_max)));
  if (!Fields(answer->response).well_formed())
    return Status(Code::internal, "the container runtime sent a malformed response");
  return std::move(answer->response);
}

Status Client::remove(std::string_view method, const Message& request) const {
  const Status status = call(method, request, change_timeout).status();
  return status.code() == Code::not_found ? Status() : status;
}

Status Client::refresh_version() {
  SHOAL_ASSIGN(const std::string response, call("Version", {}));
  std::lock_guard lock(mutex_);
  version_ = read_version(response);
  return {};
}

std::pair<std::string, std::string> Client::version() const {
  std::lock_guard lock(mutex_);
  return version_;
}

}  // namespace shoal::runtime::cri
