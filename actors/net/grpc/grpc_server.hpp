#pragma once
// GrpcServer answers unary gRPC calls on a Unix socket, on one thread of its own. The permissions
// of the socket's folder decide who may call.

#include <memory>
#include <thread>

#include "actors/net/grpc/grpc.hpp"

namespace shoal::http {

inline constexpr size_t grpc_connections_max = 32;  // a further one closes the oldest
inline constexpr size_t grpc_request_bytes_max = 16 << 10;

class GrpcServer {
 public:
  // Runs on the server's thread, and must return quickly. An error must be printable ASCII.
  using Serve = std::function<GrpcAnswer(const std::string& method, const std::string& request)>;

  // Replaces a socket that exists at the path. Errors: unavailable.
  static Result<std::unique_ptr<GrpcServer>> listen(const std::string& path, Serve serve);
  ~GrpcServer();

 private:
  GrpcServer(int listener, Serve serve);
  void run() const;

  const int listener_;
  const Serve serve_;
  std::thread thread_;
};

}  // namespace shoal::http
