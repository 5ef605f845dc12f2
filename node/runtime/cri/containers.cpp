// The part of Pods that handles containers.

#include <unistd.h>

#include <algorithm>
#include <cstring>

#include "node/runtime/cri/pods.hpp"
#include "node/runtime/host/files.hpp"
#include "node/runtime/log_format.hpp"
#include "node/runtime/logs/pod_logs.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr size_t log_end_read_bytes = 32 << 10;
constexpr Duration grace_max = std::chrono::hours(24 * 365);  // keeps deadlines from overflowing

std::string message_file(const std::string& container, uint32_t attempt) {
  return container + "." + std::to_string(attempt) + ".message";
}

LoggingPod logging_pod_of(std::string_view sandbox_config) {
  const Fields metadata = Fields(sandbox_config).message(1);
  return {.namespace_ = metadata.text(3), .name = metadata.text(1), .uid = metadata.text(2)};
}

// Errors of the runtime itself keep their code, because the agent retries them without backoff.
Status failed_as(Code code, const Status& failure) {
  if (failure.ok() || failure.code() == Code::unavailable) return failure;
  return {code, failure.message()};
}

// Older runtimes ignore the fields of a mount that they do not know.
Status check_image_volumes(const ContainerSpec& spec, const Client& client) {
  if (std::ranges::all_of(spec.mounts, &std::string::empty, &Mount::image)) return {};
  const auto [name, version] = client.version();
  const std::string needed = name == "containerd" ? "2.2" : "1.33";  // CRI-O follows Kubernetes
  if (strverscmp(version.c_str() + version.starts_with('v'), needed.c_str()) >= 0) return {};
  return {Code::bad_request,
          "image volumes need " + name + " " + needed + " or later; this node has " + version};
}

}  // namespace

Result<std::vector<ListedContainer>> Pods::containers(const Uid& uid) const {
  SHOAL_ASSIGN(auto list, client_.call("ListContainers", list_containers_request(labels(uid))));
  return read_containers(list);
}

Result<std::string> Pods::find(const ContainerKey& key) const {
  SHOAL_ASSIGN(const auto all, containers(key.pod_uid));
  for (const ListedContainer& each : all)
    if (each.key == key) return each.id;
  return Status(Code::not_found, "container not found (\"" + key.name + "\")");
}

Result<ContainerStatus> Pods::inspect(const ContainerKey& key, const std::string& id,
                                      Detail detail) const {
  const Message request = detail == Detail::brief ? id_request(id) : verbose_status_request(id);
  SHOAL_ASSIGN(const auto response, client_.call("ContainerStatus", request));
  auto [status, message_from_log] = read_container(response);
  status.id = public_id(id);
  if (status.state != ContainerState::exited) return status;
  std::string& message = status.exit.message;
  if (message.empty())
    message = shim::read_end(folder(key.pod_uid) + "/" + message_file(key.name, key.attempt),
                             termination_message_bytes_max);
  if (message.empty() && message_from_log && status.exit.code != 0)
    message = end_of_log(shim::read_end(status.log_path, log_end_read_bytes));
  message = json::repair_utf8(message);
  return status;
}

Status Pods::add_own_mounts(const Uid& uid, ContainerSpec& spec) const {
  auto is_hosts = [](const Mount& mount) { return mount.container_path == "/etc/hosts"; };
  if (std::none_of(spec.mounts.begin(), spec.mounts.end(), is_hosts))
    spec.mounts.push_back({folder(uid) + "/hosts", "/etc/hosts", spec.read_only_root});
  if (spec.termination_message_path.empty()) return {};
  const std::string name = message_file(spec.name, spec.attempt);
  spec.mounts.push_back({folder(uid) + "/" + name, spec.termination_message_path});
  return write_driver_file(folder(uid), name, "", 0666);  // the container may run as any user
}

// The check of the sandbox has not covered ephemeral containers, and the runtime may have been
// replaced since.
Status Pods::check_protections(const Uid& uid, ContainerSpec& spec) const {
  const bool recursive = std::ranges::any_of(spec.mounts, &Mount::recursive_read_only);
  if (spec.requirements.empty() && !recursive) return {};
  SHOAL_ASSIGN(const auto status, client_.call("Status", Message().number(1, true)));
  const std::string handler = shim::read_file(folder(uid) + "/handler");
  SHOAL_ASSIGN(const Protections offered, protections(status, handler, spec.requirements));
  if (!offered.contains(Protection::recursive_read_only))
    for (Mount& mount : spec.mounts) mount.recursive_read_only = false;
  return {};
}

Result<std::string> Pods::create_container(const Uid& uid, ContainerSpec spec,
                                           std::string target_id) {
  SHOAL_ASSIGN(const std::string sandbox_id, ready_sandbox(uid));
  if (!spec.target.empty() && target_id.empty())
    return Status(Code::bad_request, "unable to find target container " + spec.target);
  SHOAL_TRY(failed_as(Code::bad_request, check_protections(uid, spec)));
  SHOAL_TRY(failed_as(Code::bad_request, add_own_mounts(uid, spec)));
  ContainerPlace place{sandbox_id, stored_config(uid), target_id, options_.seccomp_dir};
  const LoggingPod pod = logging_pod_of(place.sandbox_config);
  const std::string log_folder = log_folder_in(place.sandbox_config);
  SHOAL_TRY(
      failed_as(Code::bad_request, create_log_folder(log_folder, options_.pods_dir + "/" + uid)));
  if (!shim::make_folders(log_folder + "/" + spec.name, 0750))
    return Status(Code::bad_request, shim::with_errno("cannot create the folder for the log"));
  spec.log_path = log_folder + "/" + spec.name + "/" + std::to_string(spec.attempt) + ".log";
  place.cgroup_files = container_cgroup_files(cgroups_, cgroup_of(place.sandbox_config));
  const auto created =
      client_.call("CreateContainer", create_container_request(spec, place), change_timeout);
  SHOAL_TRY(failed_as(Code::bad_request, created.status()));
  const std::string id = read_id(*created);
  SHOAL_TRY(failed_as(Code::bad_request,
                      link_container_log(log_folder, pod, spec.name, id, spec.log_path)));
  return id;
}

Status Pods::start_container(const Uid& uid, ContainerSpec spec, std::string& id) {
  SHOAL_TRY(check_container(spec));
  SHOAL_ASSIGN(const auto existing, containers(uid));
  SHOAL_TRY(check_image_volumes(spec, client_));
  std::string target_id;
  for (const ListedContainer& each : existing) {
    if (each.key.name == spec.target && each.state == State::running) target_id = each.id;
    if (each.key.name != spec.name) continue;
    // An attempt in an unknown state was reported as lost, but may still be running.
    if (each.state == State::unknown)
      SHOAL_TRY(client_.remove("StopContainer", id_request(each.id)));
    if (each.key.attempt != spec.attempt) continue;
    SHOAL_ASSIGN(const ContainerStatus status, inspect(each.key, each.id));
    if (status.state != ContainerState::created) {
      id = each.id;
      return {};
    }
    // This fails while the runtime still works on the interrupted start.
    SHOAL_TRY(failed_as(Code::unavailable, client_.remove("RemoveContainer", id_request(each.id))));
    remove_container_log(status.log_path);
  }
  SHOAL_ASSIGN(id, create_container(uid, std::move(spec), target_id));
  const auto started = client_.start("StartContainer", id_request(id));
  return failed_as(Code::invalid, started.status());
}

Status Pods::stop_container(const ContainerKey& key, Duration grace) const {
  SHOAL_ASSIGN(const std::string id, find(key));
  grace = std::clamp(grace, Duration::zero(), grace_max);
  return client_.call("StopContainer", stop_request(id, grace), grace + change_timeout).status();
}

Status Pods::resize_container(const ContainerKey& key, const Resources& resources) {
  SHOAL_ASSIGN(const std::string id, find(key));
  const auto resized =
      client_.call("UpdateContainerResources", resize_request(id, resources), change_timeout);
  std::lock_guard lock(listed_mutex_);
  listed_.containers.erase({id, State::running});
  return resized.status();
}

Status Pods::remove_container(const ContainerKey& key) {
  const auto id = find(key);
  if (id.status().code() == Code::not_found) return {};
  SHOAL_TRY(id);
  SHOAL_ASSIGN(const ContainerStatus status, inspect(key, *id));
  SHOAL_TRY(client_.remove("RemoveContainer", id_request(*id)));
  unlink((folder(key.pod_uid) + "/" + message_file(key.name, key.attempt)).c_str());
  remove_container_log(status.log_path);
  return {};
}

Result<ExecResult> Pods::exec_sync(const ContainerKey& key, const std::vector<std::string>& command,
                                   Duration timeout) const {
  SHOAL_ASSIGN(const std::string id, find(key));
  timeout = std::clamp<Duration>(timeout, 1s, grace_max);
  const auto response =
      client_.call("ExecSync", exec_sync_request(id, command, timeout), timeout + query_timeout);
  if (response.ok()) return read_exec(*response);
  if (response.status().code() != Code::timeout) return response.status();
  SHOAL_TRY(find(key));  // the command is not to blame if the runtime hangs
  return ExecResult{.exit_code = 137, .timed_out = true};
}

Result<std::string> Pods::stream_url(const StreamRequest& stream) const {
  const bool of_pod = stream.verb == StreamRequest::Verb::port_forward;
  SHOAL_ASSIGN(const std::string id,
               of_pod ? ready_sandbox(stream.container.pod_uid) : find(stream.container));
  const auto [method, request] = stream_request(id, stream);
  SHOAL_ASSIGN(const auto response, client_.call(method, request));
  return read_id(response);
}

Result<std::vector<ContainerStats>> Pods::stats(const Uid& uid) const {
  if (!has_sandbox(uid)) return Status(Code::not_found, "pod " + uid + " has no sandbox");
  SHOAL_ASSIGN(auto list, client_.call("ListContainerStats", list_stats_request(labels(uid))));
  auto all = read_stats(list);
  for (ContainerStats& each : all) {
    if (each.running) continue;
    const auto status = client_.call("ContainerStatus", id_request(each.id));
    each.layer_outdated =
        status.ok() && each.layer_measured <= read_container(*status).status.exit.finished;
  }
  return all;
}

}  // namespace shoal::runtime::cri
