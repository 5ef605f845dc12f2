#include "node/agent/drivers/operations.hpp"

#include <unistd.h>

#include <filesystem>

#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/volumes/mounts.hpp"
#include "node/agent/volumes/persistent_folder.hpp"
#include "node/runtime/host/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::plugins {
namespace {

constexpr Duration call_timeout = std::chrono::minutes(2);
constexpr size_t error_bytes_max = 1024;  // errors end up in Events and in the status of pods
constexpr std::string_view record_suffix = ".use";

Status disk_error(const std::string& path) {
  return {Code::unavailable, shim::with_errno(path)};
}

std::string record_name(const Use& use) {
  return use.id() + std::string(record_suffix);
}

Result<std::vector<PreparedDevice>> call_driver(const Operation& operation, const Call& call) {
  const Plugin& plugin = operation.plugin;
  auto devices = [&]() -> Result<std::vector<PreparedDevice>> {
    SHOAL_ASSIGN(const auto response,
                 operation.jobs.call(plugin.endpoint, plugin.service + call.method, call.request,
                                     call_timeout));
    if (plugin.driver.type == DriverType::csi) return std::vector<PreparedDevice>();
    return read_claim_response(operation.use, call, response);
  }();
  if (devices.ok()) return devices;
  const std::string why = devices.status().message().substr(0, error_bytes_max);
  return Status(devices.status().code(), call.method + ": " + json::repair_utf8(why));
}

// Removes the path and its parents as far as they are empty and belong to one pod or volume.
Status remove_mount_point(std::filesystem::path path, int parents) {
  if (path.empty()) return {};
  if (rmdir(path.c_str()) != 0 && errno == EBUSY)
    return {Code::unavailable, "the driver has left " + path.string() + " mounted"};
  for (; parents > 0; --parents) rmdir((path = path.parent_path()).c_str());
  return {};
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

JobResult Operation::set_up(const SetUp& plan) const {
  const std::string record = encode_use(use);
  if (shim::read_file(folders.records() + "/" + record_name(use)) != record &&
      !shim::write_record(folders.records(), record_name(use), record, true))
    return {disk_error(folders.records())};
  JobResult result;
  for (const Call& call : plan.calls) {
    if (!call.folder.empty() && !shim::make_folders(call.folder, 0750))
      return {disk_error(call.folder), result.progress};
    auto devices = call_driver(*this, call);
    if (devices.ok() || devices.status().code() == Code::unavailable)
      result.progress = std::max(result.progress, call.reaches);
    if (!devices.ok()) return {devices.status(), result.progress};
    result.devices = std::move(*devices);
  }
  // The runtime would create a missing folder, and the pod would write to the disk of the node.
  if (!use.target_path.empty() && access(use.target_path.c_str(), F_OK) != 0)
    result.status = disk_error("the driver has not created " + use.target_path);
  else if (plan.group)
    result.status = agent::prepare_persistent_folder({.host_path = use.target_path,
                                                      .group = plan.group,
                                                      .check_all_files = plan.check_all_files});
  return result;
}

Status Operation::tear_down(const std::vector<Call>& calls, bool last) const {
  if (!agent::unmount_below(agent::pod_folder(folders.pods(), use.pod) + "/" +
                            agent::pinned_sub_paths))
    return {Code::unavailable, "a subPath of the pod is still mounted"};
  for (const Call& call : calls) {
    const Status status = call_driver(*this, call).status();
    if (status.code() != Code::not_found && !call.may_fail) SHOAL_TRY(status);
    SHOAL_TRY(remove_mount_point(use.target_path, 0));  // never unstage below a mounted target
  }
  const bool block = !use.target_path.ends_with("/mount");
  SHOAL_TRY(remove_mount_point(use.target_path, block ? 1 : 4));
  if (last) SHOAL_TRY(remove_mount_point(use.staging_path, block ? 0 : 1));
  const std::string record = folders.records() + "/" + record_name(use);
  return unlink(record.c_str()) == 0 || errno == ENOENT ? Status() : disk_error(record);
}

}  // namespace shoal::plugins
