#pragma once
// A client for gRPC calls without TLS. Each call has a connection of its own, so destroying its
// task cancels the call. See docs/decisions/0030-cri-client.md.

#include <functional>
#include <memory>
#include <string>

#include "actors/runtime/tasks/task.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal {
class IoLoop;
}

namespace shoal::http {

enum class GrpcCode : int {
  ok = 0,
  cancelled = 1,
  invalid_argument = 3,
  deadline_exceeded = 4,
  not_found = 5,
  resource_exhausted = 8,
  aborted = 10,
  unimplemented = 12,
  unavailable = 14,
};

struct GrpcCall {
  std::string host;  // an IP address, or the absolute path of a Unix socket
  uint16_t port = 0;
  std::string method;   // "/package.Service/Method"
  std::string request;  // an encoded protobuf message
  Duration timeout{};
  size_t answer_bytes_max = 16 << 20;
  std::function<void(int socket)> on_connected;  // called before anything is sent; may be null
  // For a method that answers with a stream: gets each message, of at most answer_bytes_max.
  std::function<void(std::string)> on_message = {};
};

struct GrpcAnswer {
  GrpcCode code = GrpcCode::ok;
  std::string error;     // the server's explanation of the code
  std::string response;  // an encoded protobuf message
};

inline constexpr size_t grpc_head_bytes = 5;  // a flag for compression, and the length
// Returns the bytes that precede a message of this size.
std::string grpc_head(size_t size);

// Returns an error only if there is no answer: not_found (cannot connect), unavailable (the
// connection broke or the peer does not speak gRPC), timeout, too_large.
Task<Result<GrpcAnswer>> call_grpc(std::shared_ptr<IoLoop> loop, GrpcCall call);

}  // namespace shoal::http
