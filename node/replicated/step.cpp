#include "node/replicated/step.hpp"

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "node/base/spawn/spawn.hpp"
#include "node/base/sync/writer.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration step_backoff_min = 250ms, step_backoff_max = 10s;
constexpr off_t daemon_log_bytes_max = 1 << 20;

// The request contains secrets, so it goes through standard input, not the command line.
Result<Fd> spawn_step(const StorageSetup& setup, const char* name, const json::Value& request) {
  if (access("/usr/bin/python3", X_OK) != 0)
    return Status(Code::not_found,
                  "Ceph is missing; on this node, run `apt-get install --no-install-recommends "
                  "/usr/share/shoal/shoal-storage.deb`");
  if (access(setup.program.c_str(), X_OK) != 0) return file_status(setup.program);
  const Fd input(memfd_create("request", MFD_CLOEXEC));
  int ends[2];
  if (!write_all(input.get(), json::print(request)) || lseek(input.get(), 0, SEEK_SET) != 0 ||
      socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return file_status(setup.program);
  Fd ours(ends[0]), theirs(ends[1]);
  SHOAL_ASSIGN(
      const pid_t parent,
      node::spawn_program({.command = {"setsid", "--fork", setup.program, name, setup.volumes_dir},
                           .files = {input.get(), theirs.get(), node::null_device}}));
  TEMP_FAILURE_RETRY(waitpid(parent, nullptr, 0));
  return ours;
}

}  // namespace

void Step::start(const StorageSetup& setup, const char* name, const json::Value& request) {
  auto output = spawn_step(setup, name, request);
  start_error_ = output.status();
  output_ = output.ok() ? std::move(*output) : Fd();
  received_.clear();
  running_ = true;
}

std::optional<Result<json::Value>> Step::finish(MonoTime now) {
  if (!running_) return std::nullopt;
  char bytes[4096];
  ssize_t count = 0;
  while (output_ && (count = recv(output_.get(), bytes, sizeof bytes, MSG_DONTWAIT)) > 0)
    received_.append(bytes, size_t(count));
  if (count < 0 && errno == EAGAIN) return std::nullopt;
  running_ = false;
  output_.reset();
  const json::Value value = json::parse_or_null(received_);
  if (value.is_object() && !value.find("error")) {
    backoff_ = {};
    return Result<json::Value>(value);
  }
  backoff_ = std::clamp(2 * backoff_, step_backoff_min, step_backoff_max);
  retry_at_ = now + backoff_;
  if (!start_error_.ok()) return start_error_;
  return Status(json::is_true_at(value, {"not_installed"}) ? Code::not_found : Code::unavailable,
                json::text_at(value, "error", "shoal-ceph has taken too long, or was killed"));
}

objects::Typed<StoragePool> current_pool(const objects::View& view) {
  const auto pool = view.get<StoragePool>("", pool_name);
  if (pool && !pool->spec.id.empty() && pool->status.id == pool->spec.id) return pool;
  return {};
}

Result<json::Value> request_of(const objects::View& view, const StoragePool& pool,
                               const std::string& secret, json::Members fields) {
  const auto keys = view.get<core::Secret>(secrets_namespace, secret);
  if (!keys) return Status(Code::not_found, "the Secret kube-system/" + secret + " is missing");
  for (const char* name : {"key", "monitor_key"})
    if (const auto* value = keys->data.get(name)) fields.push_back({name, *value});
  json::Array monitors;
  for (const PoolMonitor& each : pool.status.monitors)
    monitors.push_back(json::Members{{"name", each.name}, {"address", each.address}});
  fields.push_back({"monitors", std::move(monitors)});
  fields.push_back({"id", pool.spec.id});
  fields.push_back({"release", int64_t(pool.spec.cephRelease)});
  return json::Value(std::move(fields));
}

std::optional<pid_t> lock_holder(const std::string& path) {
  const Fd file(open((path + ".lock").c_str(), O_RDONLY | O_CLOEXEC));
  if (!file && errno == ENOENT) return std::nullopt;
  struct flock lock{.l_type = F_WRLCK};
  if (!file || fcntl(file.get(), F_GETLK, &lock) != 0) return 0;
  return lock.l_type == F_UNLCK ? std::nullopt : std::optional(lock.l_pid);
}

bool check_daemon(const std::string& path) {
  const std::string log = path + ".log";
  if (struct stat facts{}; stat(log.c_str(), &facts) == 0 && facts.st_size > daemon_log_bytes_max)
    std::ignore = truncate(log.c_str(), 0);
  return lock_holder(path).has_value();
}

std::vector<objects::Operation> only(objects::Operation operation) {
  std::vector<objects::Operation> all;
  all.push_back(std::move(operation));
  return all;
}

Status StatusWrites::write(const StorageSetup& setup, const objects::View& view, Revision version,
                           std::vector<objects::Operation> operations) {
  const MonoTime now = setup.clock->mono();
  if (std::exchange(version_, version) == version && now < repeat_at_) return {};
  repeat_at_ = now + 1s;
  objects::Plan plan;
  plan.units.push_back({std::move(operations), "record the state of Ceph"});
  return node::Writer("ceph", {setup.node, setup.writer, setup.clock}).write(view, plan);
}

}  // namespace shoal::replicated
