#include "node/runtime/cri/trial.hpp"

#include <fcntl.h>
#include <sys/file.h>

#include <filesystem>

#include "actors/runtime/tasks/task_group.hpp"
#include "actors/runtime/tasks/waits.hpp"
#include "node/runtime/cri/client.hpp"
#include "node/runtime/cri/ctr.hpp"
#include "node/runtime/cri/messages/image_names.hpp"
#include "schema/base/fd.hpp"

namespace shoal::runtime::cri {
namespace {

// Takes the place of the node's name in the labels. No node can have this name.
constexpr const char* trial_owner = "shoal_doctor";
constexpr Duration trial_step_timeout = 30s;

Task<Status> remove_trial_sandboxes(Client& client) {
  const auto request = filtered_request(trial_owner, Uid());
  SHOAL_CO_ASSIGN(const auto list, co_await client.call(method::list_sandboxes, request));
  for (const v1::SandboxSummary& each : list.sandboxes) {
    const v1::Id id = id_request(each.id);
    SHOAL_CO_TRY(co_await client.call(method::stop_sandbox, id, trial_step_timeout));
    SHOAL_CO_TRY(co_await client.call(method::remove_sandbox, id));
  }
  co_return Status();
}

v1::RunSandboxRequest trial_request(const SandboxTrial& trial) {
  const SandboxSpec spec{.uid = "doctor-" + std::to_string(getpid()),
                         .pod_namespace = "kube-system",
                         .name = "shoal-doctor",
                         .host_network = !trial.has_node};
  v1::RunSandboxRequest request{sandbox_config(spec, trial_owner, "")};
  // These parents exist already, so no cgroup stays behind.
  request.config.onLinux.cgroupParent = trial.settings.systemd_cgroups ? "system.slice" : "/";
  return request;
}

Status import_trial_image(const SandboxTrial& trial) {
  const std::string& name = trial.settings.sandbox_image;
  if (!is_stock_sandbox_image(name)) return {};  // containerd pulls it
  const CtrCall call{trial.socket, trial.settings.snapshotter, trial_step_timeout,
                     [] { return false; }};
  SHOAL_TRY(import_program(trial.pause_program, name, call));
  return await_cri(call, name);
}

// It may block its loop, which has no other task.
Task<Status> run_trial(const SandboxTrial& trial, std::shared_ptr<IoLoop> loop) {
  // Two trials would remove each other's sandbox and image.
  const auto folder = std::filesystem::path(trial.socket).parent_path();
  const Fd lock(open(folder.c_str(), O_RDONLY | O_CLOEXEC));
  const MonoTime deadline = loop->now() + trial_step_timeout;
  while (lock && flock(lock.get(), LOCK_EX | LOCK_NB) != 0) {
    if (loop->now() > deadline) co_return Status(Code::timeout, "another trial has not ended");
    co_await pause_for(loop, 100ms);
  }
  Client client(loop, trial.socket);
  // A containerd that has just started refuses calls until it has loaded its containers.
  Status status = co_await remove_trial_sandboxes(client);
  while (status.code() == Code::unavailable && process_behind(trial.socket) != 0 &&
         loop->now() < deadline) {
    co_await pause_for(loop, 100ms);
    status = co_await remove_trial_sandboxes(client);
  }
  SHOAL_CO_TRY(status);
  const auto image = image_query(trial.settings.sandbox_image);
  SHOAL_CO_ASSIGN(const auto before, co_await client.call(method::image_status, image));
  if (!read_image(before)) status = import_trial_image(trial);
  if (status.ok()) {
    const auto request = trial_request(trial);
    const auto started = co_await client.call(method::run_sandbox, request, trial_step_timeout);
    status = started.status();
  }
  const Status removed = co_await remove_trial_sandboxes(client);
  // A sync cannot be interrupted, so it needs a disk that has just been seen to work.
  if (!read_image(before) && trial.has_node && status.ok() && removed.ok()) {
    const auto disks = co_await client.call(method::image_disks);
    if (disks.ok()) sync_unpacked_images(read_image_folder(*disks));
  }
  if (!read_image(before) && !trial.has_node)
    (void)co_await client.call(method::remove_image, image);
  co_return status.ok() ? removed : status;
}

}  // namespace

Status try_sandbox(const SandboxTrial& trial) {
  return run_to_end([&](std::shared_ptr<IoLoop> loop) { return run_trial(trial, loop); });
}

}  // namespace shoal::runtime::cri
