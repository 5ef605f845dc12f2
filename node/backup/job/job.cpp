#include "node/backup/job/job.hpp"

#include <signal.h>
#include <spawn.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::backup {
namespace {

constexpr size_t error_bytes_max = 600;
constexpr int kill_wait_ms = 1000;

Status cannot_run(const std::string& program, int error) {
  return {Code::internal, "cannot run " + program + ": " + std::strerror(error)};
}

int spawn(pid_t& pid, const std::string& program, int input) {
  posix_spawn_file_actions_t files;
  posix_spawn_file_actions_init(&files);
  posix_spawn_file_actions_adddup2(&files, input, STDIN_FILENO);
  posix_spawn_file_actions_addclosefrom_np(&files, STDERR_FILENO + 1);
  char* arguments[] = {const_cast<char*>(job_program), nullptr};
  const int error = posix_spawn(&pid, program.c_str(), &files, nullptr, arguments, environ);
  posix_spawn_file_actions_destroy(&files);
  return error;
}

}  // namespace

std::string print_task(const Task& task) {
  json::Members entries;
  for (const auto& [name, value] : task.entries) entries.push_back({name, value});
  return json::print(json::Members{
             {"step", task.step == Task::Step::save ? "save" : "upload"},
             {"data_dir", task.data_dir},
             {"name", task.backup.name()},
             {"bytes", static_cast<int64_t>(task.backup.bytes)},
             {"entries", std::move(entries)},
             {"free_min", static_cast<int64_t>(task.free_min)},
             {"trial_free_min", static_cast<int64_t>(task.trial_free_min)},
         }) +
         "\n";
}

Result<Task> parse_task(std::string_view line) {
  const json::Value value = json::parse_or_null(line);
  const auto backup = parse_backup(json::text_at(value, "name"), json::integer_at(value, "bytes"));
  const json::Value& entries = json::at(value, "entries");
  if (!backup || !entries.is_object())
    return Status(Code::bad_request, "shoal-backup does not understand its task; restart shoald");
  Task task{json::text_at(value, "step") == "save" ? Task::Step::save : Task::Step::upload,
            json::text_at(value, "data_dir"), *backup};
  for (const auto& entry : entries.members()) task.entries[entry.key] = entry.value.text_or_empty();
  task.free_min = json::integer_at(value, "free_min");
  task.trial_free_min = json::integer_at(value, "trial_free_min");
  return task;
}

std::string print_outcome(const Outcome& outcome) {
  return json::print(json::Members{{"done", outcome.done},
                                   {"error", outcome.error.substr(0, error_bytes_max)}}) +
         "\n";
}

Result<std::unique_ptr<Job>> Job::start(const std::string& program, const Task& task) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return cannot_run(program, errno);
  std::unique_ptr<Job> job(new Job());
  job->socket_ = ends[0];
  // The limits of the settings make the task fit into the socket's buffer.
  const std::string line = print_task(task);
  const bool sent = send(ends[0], line.data(), line.size(), MSG_DONTWAIT) == std::ssize(line);
  pid_t pid = 0;
  const int error = sent ? spawn(pid, program, ends[1]) : EMSGSIZE;
  close(ends[1]);
  if (error != 0) return cannot_run(program, error);
  job->pid_ = pid;
  return job;
}

// The wait is limited, because a process that waits for a broken disk cannot be killed.
Job::~Job() {
  close(socket_);
  if (pid_ == 0) return;
  kill(pid_, SIGKILL);
  for (int ms = 0; ms < kill_wait_ms && waitpid(pid_, nullptr, WNOHANG) == 0; ++ms) usleep(1000);
}

std::optional<Outcome> Job::outcome() {
  int status = 0;
  if (waitpid(pid_, &status, WNOHANG) == 0) return std::nullopt;
  pid_ = 0;
  char line[8 * error_bytes_max];
  const ssize_t size = recv(socket_, line, sizeof line, MSG_DONTWAIT);
  const json::Value value = json::parse_or_null({line, size_t(std::max<ssize_t>(size, 0))});
  if (value.is_object())
    return Outcome{json::at(value, "done") == json::Value(true), json::text_at(value, "error")};
  if (!WIFSIGNALED(status))
    return Outcome{false, "shoal-backup has exited with " + std::to_string(WEXITSTATUS(status))};
  return Outcome{false, "shoal-backup has died of signal " + std::to_string(WTERMSIG(status)) +
                            (WTERMSIG(status) == SIGKILL ? "; the machine may lack memory" : "")};
}

}  // namespace shoal::backup
