#include "node/agent/plugins/jobs.hpp"

#include <signal.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include "actors/net/http/grpc/grpc.hpp"
#include "node/base/spawn/spawn.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/fd.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/text.hpp"

namespace shoal::plugins {
namespace {

constexpr size_t response_bytes_max = 1 << 20;
constexpr size_t output_bytes_quoted = 512;
constexpr int command_not_found = 127;

// Its leader is timeout(1), which never hangs in the kernel, so end() does not block.
class ProcessGroup {
 public:
  explicit ProcessGroup(pid_t leader) : leader_(leader) {}
  ProcessGroup(const ProcessGroup&) = delete;
  ~ProcessGroup() {
    if (leader_ != 0) end();
  }

  // Kills what still runs, and returns the wait status of the leader.
  int end() {
    const pid_t leader = std::exchange(leader_, 0);
    kill(-leader, SIGKILL);
    int status = -1;
    TEMP_FAILURE_RETRY(waitpid(leader, &status, 0));
    return status;
  }

 private:
  pid_t leader_;
};

Code outcome_of(http::GrpcCode code) {
  using enum http::GrpcCode;
  for (const auto open : {cancelled, deadline_exceeded, resource_exhausted, aborted, unavailable})
    if (code == open) return Code::unavailable;
  return code == not_found ? Code::not_found : Code::invalid;
}

}  // namespace

Jobs::Jobs(std::shared_ptr<IoLoop> loop, BlockingPool& pool, std::function<void()> wake)
    : loop_(std::move(loop)),
      pool_(pool),
      hand_in_([finished = finished_, wake = std::move(wake)](Finish finish) {
        Lock lock(finished->mutex);
        finished->all.push_back(std::move(finish));
        wake();
      }) {}

void Jobs::collect() {
  Lock lock(finished_->mutex);
  const auto all = std::exchange(finished_->all, {});
  lock.unlock();
  for (const Finish& finish : all) finish();
}

Task<Result<std::string>> Jobs::call(std::string socket, std::string method, std::string request,
                                     Duration timeout) const {
  const http::GrpcCall call{.host = socket,
                            .method = method,
                            .request = request,
                            .timeout = timeout,
                            .answer_bytes_max = response_bytes_max};
  auto answer = co_await http::call_grpc(loop_, call);
  const Status failure = answer.status();
  if (failure.code() == Code::not_found)
    co_return Status(Code::invalid, "cannot connect to " + socket + ": " + failure.message());
  if (!answer.ok()) co_return Status(Code::unavailable, failure.message());
  if (answer->code != http::GrpcCode::ok) co_return Status(outcome_of(answer->code), answer->error);
  co_return std::move(answer->response);
}

Task<Status> Jobs::run_program(std::vector<std::string> command, Duration timeout) const {
  const std::string name = command.front(), seconds = std::to_string(timeout / 1s);
  command.insert(command.begin(), {"timeout", "--signal=KILL", seconds});
  const Fd output(memfd_create("output", MFD_CLOEXEC));
  const auto pid = node::spawn_program({.command = command,
                                        .files = {node::null_device, output.get(), output.get()},
                                        .leads = node::Spawn::Leads::group});
  if (!pid.ok())
    co_return Status(Code::internal, "cannot run " + name + ": " + pid.status().message());
  ProcessGroup group(*pid);
  const Fd process(int(syscall(SYS_pidfd_open, *pid, 0)));
  if (!process) co_return Status(Code::internal, shim::with_errno("cannot wait for " + name));
  co_await until_ready(loop_, process.get(), Readiness::readable, MonoTime::max());
  const int status = group.end();
  if (status == 0) co_return Status();
  if (!WIFEXITED(status))
    co_return Status(Code::unavailable, name + " did not finish within " + seconds + " s");
  if (WEXITSTATUS(status) == command_not_found)
    co_return Status(Code::not_found, name + " is not installed on this node");
  const std::string text = shim::read_end(descriptor_path(output.get()), output_bytes_quoted);
  co_return Status(Code::unavailable,
                   text.empty() ? name + " has failed" : json::repair_utf8(trim(text)));
}

}  // namespace shoal::plugins
