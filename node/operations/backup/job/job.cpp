// Starts shoal-backup, exchanges lines with it, and finds out how it has ended.

#include "node/operations/backup/job/job.hpp"

#include <signal.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "node/base/message_json/message_json.hpp"
#include "node/base/spawn/spawn.hpp"
#include "schema/base/socket_pair.hpp"

namespace shoal::backup {
namespace {

constexpr int kill_wait_ms = 1000;
constexpr size_t receive_bytes_max = 16 << 10;  // in one call; more than an Outcome needs

// Does not block. Returns false unless the whole line fits into the socket's buffer.
bool send_whole_line(const Fd& socket, const std::string& line) {
  const std::string bytes = line + "\n";
  const ssize_t sent = send(socket.get(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
  return sent == std::ssize(bytes);
}

std::string describe_exit(int wait_status) {
  if (!WIFSIGNALED(wait_status))
    return "shoal-backup has exited with " + std::to_string(WEXITSTATUS(wait_status));

  const int signal = WTERMSIG(wait_status);
  return "shoal-backup has died of signal " + std::to_string(signal) +
         (signal == SIGKILL ? "; the machine may lack memory" : "");
}

}  // namespace

Job::Job(const std::string& program, const std::string& request) {
  const Status spawned = spawn(program, request);
  if (!spawned.ok())
    outcome_ = Outcome{.error = "cannot run " + program + ": " + spawned.message()};
}

Status Job::spawn(const std::string& program, const std::string& request) {
  auto [ours, end_of_job] = socket_pair();
  if (!ours) return {Code::internal, std::strerror(errno)};
  socket_ = std::move(ours);

  // The limits of the settings make the request fit into the socket's buffer.
  if (!send_whole_line(socket_, request)) return {Code::internal, "its task is too long"};
  const node::Spawn spawn{.command = {job_program},
                          .path = program,
                          .files = {end_of_job.get(), STDOUT_FILENO, STDERR_FILENO}};
  SHOAL_ASSIGN(pid_, node::spawn_program(spawn));
  process_.reset(int(syscall(SYS_pidfd_open, pid_, 0)));
  return {};
}

std::optional<Outcome> Job::outcome() {
  if (outcome_) return outcome_;

  int wait_status = 0;
  const bool has_exited = waitpid(pid_, &wait_status, WNOHANG) != 0;
  receive();
  if (!has_exited) return std::nullopt;

  const auto written = node::parse_message<Outcome>(received_);
  outcome_ = written.ok() ? *written : Outcome{.error = describe_exit(wait_status)};
  return outcome_;
}

// The wait is limited, because a process that waits for a broken disk cannot be killed.
void Job::kill(const std::string& error) {
  socket_.reset();
  if (outcome_) return;
  outcome_ = Outcome{.error = error};

  ::kill(pid_, SIGKILL);
  for (int waited_ms = 0; waited_ms < kill_wait_ms; ++waited_ms) {
    const bool has_exited = waitpid(pid_, nullptr, WNOHANG) != 0;
    if (has_exited) return;
    usleep(1000);
  }
}

std::optional<Result<std::string>> Job::take_line() {
  if (pid_ == 0) return Status(Code::internal, outcome_->error);

  const auto ended = outcome();  // also receives
  if (received_.ends_with('\n')) return std::exchange(received_, "");
  if (ended) return Status(Code::internal, "the job has ended early: " + ended->error);
  return std::nullopt;
}

// The job has read all earlier lines, so the buffer has room. If not, the shutdown ends the job.
void Job::send_line(const std::string& line) {
  const bool sent = send_whole_line(socket_, line);
  if (!sent) shutdown(socket_.get(), SHUT_WR);
}

std::optional<int> Job::descriptor_to_watch() const {
  if (outcome_) return std::nullopt;
  return socket_ ? socket_.get() : process_.get();
}

void Job::receive() {
  char bytes[receive_bytes_max];
  const ssize_t size = recv(socket_.get(), bytes, sizeof bytes, MSG_DONTWAIT);
  if (size > 0) received_.append(bytes, size);
  if (size == 0) socket_.reset();  // it would be readable forever
}

}  // namespace shoal::backup
