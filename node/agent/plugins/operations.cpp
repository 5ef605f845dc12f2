#include "node/agent/plugins/operations.hpp"

#include <unistd.h>

#include <filesystem>

#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::plugins {
namespace {

constexpr Duration call_timeout = std::chrono::minutes(2);
constexpr Duration mount_timeout = std::chrono::seconds(30);
constexpr size_t error_bytes_max = 1024;  // errors end up in Events and in the status of pods
constexpr std::string_view record_suffix = ".use";

Status disk_error(const std::string& path) {
  return {Code::unavailable, shim::with_errno(path)};
}

std::string record_name(const Use& use) {
  return use.id() + std::string(record_suffix);
}

Task<Result<std::vector<PreparedDevice>>> call_driver(const Operation& operation,
                                                      const Call& call) {
  const Plugin& plugin = operation.plugin;
  const auto response = co_await operation.jobs.call(plugin.endpoint, plugin.service + call.method,
                                                     call.request, call_timeout);
  Result<std::vector<PreparedDevice>> devices = std::vector<PreparedDevice>();
  if (!response.ok())
    devices = response.status();
  else if (plugin.driver.type != DriverType::csi)
    devices = read_claim_response(operation.use, call, *response);
  if (devices.ok()) co_return std::move(devices);
  const std::string why = devices.status().message().substr(0, error_bytes_max);
  co_return Status(devices.status().code(), call.method + ": " + json::repair_utf8(why));
}

// Runs one of the following functions, which block.
template <class Function, class... Arguments>
auto on_disk(const Operation& operation, Function function, Arguments... arguments) {
  return operation.jobs.on_disk(operation.use.resource(), std::bind_front(function, arguments...));
}

Status write_use(const Folders& folders, const Use& use) {
  const std::string record = encode_use(use);
  if (shim::read_file(folders.records() + "/" + record_name(use)) == record ||
      shim::write_record(folders.records(), record_name(use), record, true))
    return {};
  return disk_error(folders.records());
}

Status make_folder(const std::string& path) {
  return shim::make_folders(path, 0750) ? Status() : disk_error(path);
}

Status finish_target(const std::string& path, const SetUp& plan) {
  // The runtime would create a missing folder, and the pod would write to the disk of the node.
  if (!path.empty() && access(path.c_str(), F_OK) != 0)
    return disk_error("the driver has not created " + path);
  if (!plan.group) return {};
  return agent::prepare_persistent_folder(
      {.host_path = path, .group = plan.group, .check_all_files = plan.check_all_files});
}

Status unmount_sub_paths(const Folders& folders, const Uid& pod) {
  if (agent::unmount_below(agent::pod_folder(folders.pods(), pod) + "/" + agent::pinned_sub_paths))
    return {};
  return {Code::unavailable, "a subPath of the pod is still mounted"};
}

// Removes the path and its parents as far as they are empty and belong to one pod or volume.
Status remove_mount_point(std::filesystem::path path, int parents) {
  if (path.empty()) return {};
  if (rmdir(path.c_str()) != 0 && errno == EBUSY)
    return {Code::unavailable, "the driver has left " + path.string() + " mounted"};
  for (; parents > 0; --parents) rmdir((path = path.parent_path()).c_str());
  return {};
}

Status remove_use(const Folders& folders, const Use& use, bool last) {
  const bool block = !use.target_path.ends_with("/mount");
  const int parents = use.driver.type == DriverType::nfs ? 3 : block ? 1 : 4;
  SHOAL_TRY(remove_mount_point(use.target_path, parents));
  if (last) SHOAL_TRY(remove_mount_point(use.staging_path, block ? 0 : 1));
  const std::string record = folders.records() + "/" + record_name(use);
  return unlink(record.c_str()) == 0 || errno == ENOENT ? Status() : disk_error(record);
}

Task<Status> mount_if_missing(const Operation& operation, std::vector<std::string> command) {
  const std::string& target = operation.use.target_path;
  SHOAL_CO_TRY(co_await on_disk(operation, write_use, operation.folders, operation.use));
  const bool mounted = co_await on_disk(operation, agent::is_mount_point, target);
  if (mounted) co_return Status();
  SHOAL_CO_TRY(co_await on_disk(operation, make_folder, target));
  co_return co_await operation.jobs.run_program(command, mount_timeout);
}

}  // namespace

Result<std::vector<Use>> open_folders(const Folders& folders) {
  for (const auto& path : {folders.registry(), folders.records(), folders.kubelet + "/plugins",
                           folders.pods(), folders.device_plugins()})
    if (!shim::make_folders(path, 0750)) return disk_error(path);
  std::vector<Use> uses;
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(folders.records(), error)) {
    if (file.path().extension() != record_suffix) continue;
    if (auto use = decode_use(shim::read_file(file.path())); use.ok())
      uses.push_back(std::move(*use));
    else
      log_error("driver_record_damaged", {{"file", file.path().string()}});
  }
  if (error) return Status(Code::unavailable, folders.records() + ": " + error.message());
  return uses;
}

Task<JobResult> carry_out_set_up(Operation operation, SetUp plan) {
  JobResult result;
  result.status = co_await on_disk(operation, write_use, operation.folders, operation.use);
  if (!result.status.ok()) co_return result;
  for (const Call& call : plan.calls) {
    if (!call.folder.empty()) result.status = co_await on_disk(operation, make_folder, call.folder);
    if (!result.status.ok()) co_return result;
    auto devices = co_await call_driver(operation, call);
    result.status = devices.status();
    if (devices.ok() || result.status.code() == Code::unavailable)
      result.progress = std::max(result.progress, call.reaches);
    if (!devices.ok()) co_return result;
    result.devices = std::move(*devices);
  }
  result.status = co_await on_disk(operation, finish_target, operation.use.target_path, plan);
  co_return result;
}

Task<Status> carry_out_tear_down(Operation operation, std::vector<Call> calls, bool last) {
  const Use& use = operation.use;
  SHOAL_CO_TRY(co_await on_disk(operation, unmount_sub_paths, operation.folders, use.pod));
  for (const Call& call : calls) {
    const auto answer = co_await call_driver(operation, call);
    if (answer.status().code() != Code::not_found && !call.may_fail) SHOAL_CO_TRY(answer);
    // Never unstage below a mounted target.
    SHOAL_CO_TRY(co_await on_disk(operation, remove_mount_point, use.target_path, 0));
  }
  co_return co_await on_disk(operation, remove_use, operation.folders, use, last);
}

Task<JobResult> mount_nfs(Operation operation, std::vector<std::string> command) {
  Status status = co_await mount_if_missing(operation, command);
  if (status.code() == Code::not_found)
    status = {Code::unavailable, status.message() + "; run: apt-get install nfs-common"};
  co_return JobResult{status};
}

Task<Status> unmount_nfs(Operation operation) {
  const Use& use = operation.use;
  SHOAL_CO_TRY(co_await on_disk(operation, unmount_sub_paths, operation.folders, use.pod));
  const std::vector<std::string> command = {"umount", "--lazy", "--internal-only",
                                            "--no-canonicalize", use.target_path};
  const bool mounted = co_await on_disk(operation, agent::is_mount_point, use.target_path);
  if (mounted) {
    SHOAL_CO_TRY(co_await operation.jobs.run_program(command, mount_timeout));
  }
  co_return co_await on_disk(operation, remove_use, operation.folders, use, true);
}

}  // namespace shoal::plugins
