#pragma once
// GrpcServer answers unary gRPC calls on a Unix socket, on an I/O loop. The permissions
// of the socket's folder decide who may call.

#include <list>
#include <memory>

#include "actors/net/http/grpc/grpc.hpp"
#include "actors/runtime/tasks/waits.hpp"

namespace shoal::http {

inline constexpr size_t grpc_connections_max = 32;  // a further one closes the oldest
inline constexpr size_t grpc_request_bytes_max = 16 << 10;

class GrpcServer {
 public:
  // Runs on the loop, and must return quickly. An error must be printable ASCII.
  using Serve = std::function<GrpcAnswer(const std::string& method, const std::string& request)>;

  // Replaces a socket that exists at the path. Errors: unavailable.
  static Result<std::unique_ptr<GrpcServer>> listen(std::shared_ptr<IoLoop> loop,
                                                    const std::string& path, Serve serve);
  ~GrpcServer();

 private:
  struct Client;
  GrpcServer(std::shared_ptr<IoLoop> loop, int listener, Serve serve);
  void await_client();
  void accept_client();
  void await_bytes(std::list<Client>::iterator client);

  const std::shared_ptr<IoLoop> loop_;
  const int listener_;
  const Serve serve_;
  std::list<Client> clients_;  // oldest first
  Wait accepting_;
};

}  // namespace shoal::http
