#pragma once
// Client calls the two services of CRI. Used only on its loop, except for version().
//
// Errors: unavailable (the runtime is not running or is starting), timeout, not_found,
// method_not_allowed (the runtime lacks the method), too_large (a message exceeds the limit of
// gRPC), internal (the runtime's own message).

#include "actors/runtime/services/io_loop.hpp"
#include "actors/runtime/tasks/task.hpp"
#include "node/runtime/cri/messages/methods.hpp"
#include "node/runtime/cri/messages/requests.hpp"
#include "node/runtime/cri/messages/responses.hpp"
#include "schema/base/mutex.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::runtime::cri {

inline constexpr Duration query_timeout = 10s;    // for calls that only read
inline constexpr Duration change_timeout = 120s;  // for calls that create or remove something

class Client {
 public:
  using OnCall = std::function<void(std::string_view method, Duration took, bool ok)>;
  Client(std::shared_ptr<IoLoop> loop, std::string socket, OnCall on_call = {})
      : loop_(std::move(loop)), socket_(std::move(socket)), on_call_(std::move(on_call)) {}

  template <class Request, class Response>
  Task<Result<Response>> call(Method<Request, Response> method, const Request& request,
                              Duration timeout = query_timeout) {
    return decode<Response>(send(method.name, protobuf::print(request), timeout, nullptr));
  }
  template <class Response>
  Task<Result<Response>> call(Method<v1::Empty, Response> method) {
    return call(method, v1::Empty());
  }
  // Like call(), for calls that start processes. The runtime finishes them even if the task is
  // cancelled or this process ends. Otherwise, containerd might keep a container that it can
  // neither start nor remove (containerd/containerd#11674).
  template <class Request, class Response>
  Task<Result<Response>> start(Method<Request, Response> method, const Request& request) {
    return decode<Response>(send_and_keep_open(method.name, protobuf::print(request)));
  }
  // For calls that stop or remove something: success if it does not exist.
  template <class Request>
  Task<Status> remove(Method<Request, v1::Empty> method, const Request& request) {
    return ignore_absence(send(method.name, protobuf::print(request), change_timeout, nullptr));
  }
  Task<Result<v1::StatusResponse>> status(bool verbose) {
    return call(method::status, v1::StatusRequest{verbose});
  }

  // Asks for the runtime's name and version, which version() returns from then on.
  Task<Status> refresh_version();
  std::pair<std::string, std::string> version() const;
  bool is_containerd() const { return version().first == "containerd"; }
  const std::shared_ptr<IoLoop>& loop() const { return loop_; }

 private:
  using Bytes = Task<Result<std::string>>;

  template <class Response>
  static Task<Result<Response>> decode(Bytes call) {
    SHOAL_CO_ASSIGN(const std::string bytes, co_await call);
    auto response = protobuf::parse<Response>(bytes);
    if (response.ok()) co_return std::move(response);
    co_return Status(Code::internal, "the container runtime sent a malformed response");
  }
  static Task<Status> ignore_absence(Bytes call);
  // With `keeper`, a process keeps the connection open, and its PID is stored there.
  Bytes send(std::string_view method, std::string request, Duration timeout, pid_t* keeper);
  Bytes send_and_keep_open(std::string_view method, std::string request);

  const std::shared_ptr<IoLoop> loop_;
  const std::string socket_;
  const OnCall on_call_;
  std::vector<pid_t> old_keepers_;  // their calls are over, but they have not been reaped yet
  mutable Mutex mutex_;
  std::pair<std::string, std::string> version_ GUARDED_BY(mutex_) = {"cri", "unknown"};
};

}  // namespace shoal::runtime::cri
