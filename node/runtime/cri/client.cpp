#include "node/runtime/cri/client.hpp"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actors/net/http/grpc/grpc.hpp"
#include "node/base/spawn/spawn.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr size_t error_bytes_max = 2048;  // errors end up in the status of pods

Code code_of(const http::GrpcAnswer& answer) {
  using http::GrpcCode;
  if (answer.code == GrpcCode::not_found) return Code::not_found;
  if (answer.code == GrpcCode::deadline_exceeded) return Code::timeout;
  if (answer.code == GrpcCode::unimplemented) return Code::method_not_allowed;
  if (answer.code == GrpcCode::resource_exhausted) return Code::too_large;
  // containerd sends this message without a code while it reloads its containers.
  const bool starting = answer.error == "server is not initialized yet";
  return starting || answer.code == GrpcCode::unavailable ? Code::unavailable : Code::internal;
}

// Starts a process that does nothing but keep the socket open. Returns its PID, or 0 if it cannot
// be started.
pid_t keep_open(int socket, Duration duration) {
  const auto pid = node::spawn_program({.command = {"sleep", std::to_string(duration / 1s)},
                                        .files = {socket, socket, socket},
                                        .environment = node::no_variables});
  return pid.ok() ? *pid : 0;
}

// Hands the process over for reaping when its call ends, also if the call is cancelled.
struct Keeper {
  ~Keeper() {
    if (pid != 0) old.push_back(pid);
  }
  std::vector<pid_t>& old;
  pid_t pid = 0;
};

bool is_reaped(pid_t pid) {
  return waitpid(pid, nullptr, WNOHANG) != 0;
}

http::GrpcCall grpc_call(const std::string& socket, std::string_view method, pid_t* keeper) {
  const std::string service = method.find("Image") == method.npos ? "Runtime" : "Image";
  http::GrpcCall call{.host = socket,
                      .method = "/runtime.v1." + service + "Service/" + std::string(method)};
  if (keeper) call.on_connected = [keeper](int fd) { *keeper = keep_open(fd, change_timeout); };
  return call;
}

}  // namespace

// The runtime cancels a call when the last descriptor of its connection is closed.
Client::Bytes Client::send_and_keep_open(std::string_view method, std::string request) {
  Keeper keeper{old_keepers_};
  auto response = co_await send(method, std::move(request), change_timeout, &keeper.pid);
  if (keeper.pid != 0) kill(keeper.pid, SIGKILL);
  co_return std::move(response);
}

Client::Bytes Client::send(std::string_view method, std::string request, Duration timeout,
                           pid_t* keeper) {
  http::GrpcCall call = grpc_call(socket_, method, keeper);
  call.request = std::move(request);
  call.timeout = timeout;
  const MonoTime began = loop_->now();
  auto answer = co_await http::call_grpc(loop_, std::move(call));
  std::erase_if(old_keepers_, is_reaped);
  if (on_call_)
    on_call_(method, loop_->now() - began, answer.ok() && answer->code == http::GrpcCode::ok);
  if (answer.status().code() == Code::not_found)
    co_return Status(Code::unavailable, "cannot connect to the container runtime at " + socket_ +
                                            ": " + answer.status().message());
  if (!answer.ok()) co_return answer.status();
  if (answer->code != http::GrpcCode::ok)
    co_return Status(code_of(*answer), json::repair_utf8(answer->error.substr(0, error_bytes_max)));
  co_return std::move(answer->response);
}

Task<Status> Client::ignore_absence(Bytes call) {
  const auto response = co_await call;
  co_return response.status().code() == Code::not_found ? Status() : response.status();
}

Task<Status> Client::refresh_version() {
  SHOAL_CO_ASSIGN(const v1::Version version, co_await call(method::version));
  Lock lock(mutex_);
  version_ = std::pair(version.runtimeName, version.runtimeVersion);
  co_return Status();
}

std::pair<std::string, std::string> Client::version() const {
  Lock lock(mutex_);
  return version_;
}

}  // namespace shoal::runtime::cri
