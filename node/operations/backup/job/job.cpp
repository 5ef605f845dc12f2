#include "node/operations/backup/job/job.hpp"

#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "node/base/spawn/spawn.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::backup {
namespace {

constexpr size_t error_bytes_max = 600;
constexpr int kill_wait_ms = 1000;

Status cannot_run(const std::string& program, const std::string& reason) {
  return {Code::internal, "cannot run " + program + ": " + reason};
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
             {"public_key", task.public_key},
         }) +
         "\n";
}

Result<Task> parse_task(std::string_view line) {
  const json::Value value = json::parse_or_null(line);
  const auto backup = parse_backup(json::text_at(value, "name"), json::integer_at(value, "bytes"));
  const json::Value& entries = json::at(value, "entries");
  const bool saves = json::text_at(value, "step") == "save";
  if (!backup || !entries.is_object() || (!saves && !value.find("public_key")))
    return Status(Code::bad_request, "shoal-backup does not understand its task; restart shoald");
  Task task{saves ? Task::Step::save : Task::Step::upload, json::text_at(value, "data_dir"),
            *backup};
  for (const auto& entry : entries.members()) task.entries[entry.key] = entry.value.text_or_empty();
  task.free_min = json::integer_at(value, "free_min");
  task.trial_free_min = json::integer_at(value, "trial_free_min");
  task.public_key = json::text_at(value, "public_key");
  return task;
}

std::string print_outcome(const Outcome& outcome) {
  return json::print(json::Members{{"done", outcome.done},
                                   {"error", outcome.error.substr(0, error_bytes_max)}}) +
         "\n";
}

Result<std::unique_ptr<Job>> Job::start(const std::string& program, const Task& task) {
  return start(program, print_task(task));
}

Result<std::unique_ptr<Job>> Job::start(const std::string& program, const std::string& line) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return cannot_run(program, std::strerror(errno));
  std::unique_ptr<Job> job(new Job());
  job->socket_.reset(ends[0]);
  // The limits of the settings make the task fit into the socket's buffer.
  const bool sent = send(ends[0], line.data(), line.size(), MSG_DONTWAIT) == std::ssize(line);
  const node::Spawn spawn{{job_program}, program, {ends[1], STDOUT_FILENO, STDERR_FILENO}};
  const auto pid =
      sent ? node::spawn_program(spawn) : Status(Code::internal, "its task is too long");
  close(ends[1]);
  if (!pid.ok()) return cannot_run(program, pid.status().message());
  job->pid_ = *pid;
  return job;
}

// The wait is limited, because a process that waits for a broken disk cannot be killed.
Job::~Job() {
  socket_.reset();
  if (pid_ == 0) return;
  kill(pid_, SIGKILL);
  for (int ms = 0; ms < kill_wait_ms && waitpid(pid_, nullptr, WNOHANG) == 0; ++ms) usleep(1000);
}

std::string Job::take_line() {
  char bytes[16 << 10];
  const ssize_t size = recv(socket_.get(), bytes, sizeof bytes, MSG_DONTWAIT);
  if (size > 0) received_.append(bytes, size);
  return received_.ends_with('\n') ? std::exchange(received_, "") : "";
}

// The job has read all earlier lines, so the buffer has room. If not, the shutdown ends the job.
void Job::send_line(std::string line) {
  line += '\n';
  if (send(socket_.get(), line.data(), line.size(), MSG_DONTWAIT | MSG_NOSIGNAL) !=
      std::ssize(line))
    shutdown(socket_.get(), SHUT_WR);
}

std::optional<Outcome> Job::outcome() {
  int status = 0;
  if (waitpid(pid_, &status, WNOHANG) == 0) return std::nullopt;
  pid_ = 0;
  char line[8 * error_bytes_max];
  const ssize_t size = recv(socket_.get(), line, sizeof line, MSG_DONTWAIT);
  const json::Value value = json::parse_or_null({line, size_t(std::max<ssize_t>(size, 0))});
  if (value.is_object())
    return Outcome{json::at(value, "done") == json::Value(true), json::text_at(value, "error")};
  if (!WIFSIGNALED(status))
    return Outcome{false, "shoal-backup has exited with " + std::to_string(WEXITSTATUS(status))};
  return Outcome{false, "shoal-backup has died of signal " + std::to_string(WTERMSIG(status)) +
                            (WTERMSIG(status) == SIGKILL ? "; the machine may lack memory" : "")};
}

}  // namespace shoal::backup
