#include "node/runtime/cri/client.hpp"

#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actors/net/grpc/grpc.hpp"
#include "schema/base/json/parse.hpp"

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

// Starts a process that does nothing but keep the socket open. Returns its PID, or 0 if it cannot
// be started.
pid_t keep_open(int socket, Duration duration) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    posix_spawn_file_actions_adddup2(&files, socket, fd);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  // shoald blocks SIGTERM, but a shutdown of the machine must not wait for this process.
  posix_spawnattr_t attributes;
  posix_spawnattr_init(&attributes);
  sigset_t none;
  sigemptyset(&none);
  posix_spawnattr_setsigmask(&attributes, &none);
  posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK);
  const std::string seconds = std::to_string(duration / 1s);
  const char* arguments[] = {"sleep", seconds.c_str(), nullptr};
  char* environment[] = {nullptr};
  pid_t pid = 0;
  const int error = posix_spawnp(&pid, arguments[0], &files, &attributes,
                                 const_cast<char**>(arguments), environment);
  posix_spawnattr_destroy(&attributes);
  posix_spawn_file_actions_destroy(&files);
  return error == 0 ? pid : 0;
}

}  // namespace

Result<std::string> Client::call(std::string_view method, const Message& request, Duration timeout,
                                 const std::function<bool()>& cancelled) const {
  return send(method, request, timeout, cancelled, {});
}

// The runtime cancels a call when the last descriptor of its connection is closed.
Result<std::string> Client::start(std::string_view method, const Message& request) const {
  pid_t keeper = 0;
  auto response = send(method, request, change_timeout, {},
                       [&](int socket) { keeper = keep_open(socket, change_timeout); });
  if (keeper != 0 && !closed_) {
    kill(keeper, SIGKILL);
    TEMP_FAILURE_RETRY(waitpid(keeper, nullptr, 0));
  }
  return response;
}

Result<std::string> Client::send(std::string_view method, const Message& request, Duration timeout,
                                 const std::function<bool()>& cancelled,
                                 std::function<void(int socket)> on_connected) const {
  const std::string service = method.find("Image") == method.npos ? "Runtime" : "Image";
  const http::GrpcCall call{.host = socket_,
                            .method = "/runtime.v1." + service + "Service/" + std::string(method),
                            .request = request.bytes(),
                            .timeout = timeout,
                            .cancelled = [&] { return closed_ || (cancelled && cancelled()); },
                            .on_connected = std::move(on_connected)};
  if (call.cancelled()) return Status(Code::unavailable, "context canceled");
  const MonoTime began = system_clock().mono();
  auto answer = http::call_grpc(call);
  if (on_call_)
    on_call_(method, system_clock().mono() - began,
             answer.ok() && answer->code == http::GrpcCode::ok);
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
