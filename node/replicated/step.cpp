#include "node/replicated/step.hpp"

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include "node/base/spawn/spawn.hpp"
#include "node/base/sync/writer.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/socket_pair.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::replicated {
namespace {

constexpr Duration step_backoff_min = 250ms;
constexpr Duration step_backoff_max = 10s;
constexpr Duration repeat_write_after = 1s;

// Returns the program's standard output.
Result<Fd> spawn_step(const StorageSetup& setup, const std::string& name,
                      const std::string& input) {
  if (access("/usr/bin/python3", X_OK) != 0)
    return Status(Code::not_found,
                  "Ceph is missing; on this node, run `apt-get install --no-install-recommends "
                  "/usr/share/shoal/shoal-storage.deb`");
  if (access(setup.program.c_str(), X_OK) != 0) return file_status(setup.program);

  // The request contains secrets, so it goes through standard input, not the command line.
  const Fd file(memfd_create("request", MFD_CLOEXEC));
  if (!write_all(file.get(), input)) return file_status(setup.program);
  if (lseek(file.get(), 0, SEEK_SET) != 0) return file_status(setup.program);

  auto [ours, theirs] = socket_pair();
  if (!ours) return file_status(setup.program);

  // setsid forks and ends at once. So the program is no child of shoald, and outlives it.
  SHOAL_ASSIGN(
      const pid_t parent,
      node::spawn_program({.command = {"setsid", "--fork", setup.program, name, setup.volumes_dir},
                           .files = {file.get(), theirs.get(), node::null_device}}));
  TEMP_FAILURE_RETRY(waitpid(parent, nullptr, 0));
  return std::move(ours);
}

}  // namespace

void Step::start(const SyncRun& run, const PlannedStep& step,
                 const std::optional<CephAccess>& access) {
  const std::string name = step_name(step.request);
  run.context.trace_decided(object_, name, step.reason);
  Result<Fd> output = spawn_step(run.setup, name, step_input(step.request, access));

  request_ = step.request;
  start_error_ = output.status();
  received_.clear();
  if (output.ok()) {
    output_ = std::move(*output);
    run.context.trace_started(object_, name);
    run.context.wake_when_readable(output_.get());
  } else {
    output_.reset();
    run.wake_at(run.now);  // observe() returns the error
  }
}

// Returns whether the output has ended.
bool Step::read_output() {
  while (output_) {
    char bytes[4096];
    const ssize_t count = recv(output_.get(), bytes, sizeof bytes, MSG_DONTWAIT);
    if (count < 0 && errno == EAGAIN) return false;
    if (count > 0)
      received_.append(bytes, size_t(count));
    else
      output_.reset();
  }
  return true;
}

StepStatus Step::observe(const SyncRun& run) {
  StepStatus status;
  if (request_) {
    const bool has_ended = read_output();
    if (!has_ended) {
      run.context.wake_when_readable(output_.get());
      return {.state = StepState::running};
    }

    status.result = start_error_.ok() ? step_result(*request_, received_) : start_error_;
    run.context.trace_finished(object_, step_name(*request_), status.result->status());
    request_.reset();
    backoff_ = status.has_failed() ? next_backoff(step_backoff_min, step_backoff_max, backoff_)
                                   : Duration();
    retry_at_ = run.now + backoff_;
    run.wake_at(run.now);  // an object that this run has passed may wait for the free place
  }

  if (run.now < retry_at_) {
    status.state = StepState::backing_off;
    run.wake_at(retry_at_);
  }
  return status;
}

objects::Typed<StoragePool> current_pool(const objects::View& view) {
  const auto pool = view.get<StoragePool>("", pool_name);
  if (pool && !pool->spec.id.empty() && pool->status.id == pool->spec.id) return pool;
  return {};
}

Result<CephAccess> access_with(const objects::View& view, const StoragePool& pool,
                               const std::string& secret) {
  const auto keys = view.get<core::Secret>(secrets_namespace, secret);
  if (!keys) return Status(Code::not_found, "the Secret kube-system/" + secret + " is missing");
  const std::string* key = keys->data.get("key");
  if (!key) return Status(Code::invalid, "the Secret kube-system/" + secret + " has no key");

  CephAccess access{.id = pool.spec.id, .key = *key, .release = pool.spec.cephRelease};
  if (const std::string* monitor_key = keys->data.get("monitor_key"))
    access.monitor_key = *monitor_key;
  for (const PoolMonitor& monitor : pool.status.monitors)
    access.monitors.push_back({.name = monitor.name, .address = monitor.address});
  return access;
}

bool is_missing(const std::string& path) {
  return access(path.c_str(), F_OK) != 0 && errno == ENOENT;
}

std::vector<objects::Operation> only(objects::Operation operation) {
  std::vector<objects::Operation> all;
  all.push_back(std::move(operation));
  return all;
}

Status write_together(const SyncRun& run, std::vector<objects::Operation> operations) {
  objects::Plan plan;
  plan.units.push_back({std::move(operations), "record the state of Ceph"});
  node::Writer writer("ceph", {run.setup.node, run.setup.writer, run.setup.clock});
  return writer.write(run.view, plan);
}

Status StatusWrites::write(const SyncRun& run, Revision version,
                           std::vector<objects::Operation> operations) {
  const bool is_under_way = version == version_ && run.now < repeat_at_;
  if (!is_under_way) {
    version_ = version;
    repeat_at_ = run.now + repeat_write_after;
  }
  run.wake_at(repeat_at_);  // nothing else tells the Sync that a write was lost
  return is_under_way ? Status() : write_together(run, std::move(operations));
}

}  // namespace shoal::replicated
