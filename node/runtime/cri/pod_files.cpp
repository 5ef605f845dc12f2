#include "node/runtime/cri/pod_files.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "node/runtime/cgroups/pod_cgroups.hpp"
#include "node/runtime/hosts_file.hpp"
#include "node/runtime/log_format.hpp"
#include "node/runtime/logs/pod_logs.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/codec/protobuf/protobuf.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr size_t log_end_read_bytes = 32 << 10;

std::string message_file(const std::string& container, uint32_t attempt) {
  return container + "." + std::to_string(attempt) + ".message";
}

// With the other driver, containers either fail or run outside the pod's cgroup, where neither the
// pod's limits nor its lease apply. The answer is not kept, because containerd may be restarted
// with another configuration at any time.
Status check_cgroup_driver(const RuntimeFacts& runtime, const std::string& handler,
                           CgroupDriver own) {
  const auto driver = read_cgroup_driver(runtime.status, handler);
  if (!driver || driver == own) return {};
  return {Code::internal,
          driver == CgroupDriver::systemd
              ? "containerd has SystemdCgroup = true; start shoald with --cgroup-driver systemd"
              : "containerd has SystemdCgroup = false; start shoald with --cgroup-driver cgroupfs"};
}

// Returns what the runtime offers, or an error if that is less than what is required.
Result<Protections> protections(const RuntimeFacts& runtime, const std::string& handler,
                                const std::vector<Requirement>& requirements) {
  const SecurityModules kernel{
      .apparmor = shim::read_file("/sys/module/apparmor/parameters/enabled").starts_with('Y'),
      .selinux = shim::read_file("/sys/fs/selinux/enforce").starts_with('1')};
  Protections offered = read_protections(runtime.status, handler, kernel);
  SHOAL_TRY(check_requirements(requirements, offered, runtime.name));
  return offered;
}

}  // namespace

Status write_driver_file(const std::string& folder, const std::string& name,
                         std::string_view content, unsigned mode) {
  const std::string path = folder + "/" + name;
  if (shim::make_folders(folder, 0700) && shim::write_record(folder, name, content, false) &&
      chmod(path.c_str(), mode) == 0)
    return {};
  return {Code::internal, shim::with_errno("cannot write " + path)};
}

Result<v1::SandboxConfig> PodFiles::stored_config(const Uid& uid) const {
  const std::string path = folder(uid) + "/config";
  auto config = protobuf::parse<v1::SandboxConfig>(shim::read_file(path));
  if (config.ok()) return config;
  return Status(Code::internal, path + " is damaged; delete the pod");
}

Result<std::set<Uid>> PodFiles::pods() const {
  std::set<Uid> uids;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(options_.pods_dir, error))
    uids.insert(entry.path().filename());
  if (!error) return uids;
  return Status(Code::internal, "cannot read " + options_.pods_dir + ": " + error.message());
}

bool PodFiles::has_sandbox(const Uid& uid) const {
  return access((folder(uid) + "/hosts").c_str(), F_OK) == 0 || errno != ENOENT;
}

std::vector<Sandbox> PodFiles::check_sandboxes(std::vector<Sandbox> all) const {
  for (auto& [id, status] : all) status.ready = status.ready && has_sandbox(status.uid);
  return all;
}

// Returns the first ID of a range that no other pod has. The ranges lie above those that useradd
// gives to users in /etc/subuid.
Result<uint32_t> PodFiles::free_ids() const {
  constexpr uint32_t first = 1u << 30, end = first + 8192 * ids_per_pod;
  std::set<uint32_t> taken;
  SHOAL_ASSIGN(const auto uids, pods());
  for (const Uid& uid : uids)
    if (const auto config = stored_config(uid); config.ok()) taken.insert(first_id_of(*config));
  for (uint32_t id = first; id < end; id += ids_per_pod)
    if (!taken.contains(id)) return id;
  return Status(Code::internal, "all ranges of user IDs for pods are in use on this node");
}

Result<v1::SandboxConfig> PodFiles::store_config(const SandboxSpec& spec) const {
  Lock lock(ids_mutex_, std::defer_lock);
  uint32_t first_id = 0;
  if (spec.user_namespace) {
    lock.lock();
    SHOAL_ASSIGN(first_id, free_ids());
  }
  const auto log_folder =
      log_folder_of(options_.logs_dir, {spec.pod_namespace, spec.name, spec.uid});
  auto config = sandbox_config(spec, options_.node, log_folder, options_.cgroup_driver, first_id);
  SHOAL_TRY(write_driver_file(folder(spec.uid), "config", protobuf::print(config), 0600));
  if (!spec.handler.empty())
    SHOAL_TRY(write_driver_file(folder(spec.uid), "handler", spec.handler, 0600));
  return config;
}

Result<v1::RunSandboxRequest> PodFiles::prepare_sandbox(const SandboxSpec& spec,
                                                        const RuntimeFacts& runtime) const {
  SHOAL_TRY(check_cgroup_driver(runtime, spec.handler, options_.cgroup_driver));
  SHOAL_TRY(protections(runtime, spec.handler, spec.requirements));
  SHOAL_ASSIGN(auto config, store_config(spec));
  SHOAL_TRY(ensure_cgroup(cgroups_, config.onLinux.cgroupParent, {}));
  return v1::RunSandboxRequest{std::move(config), spec.handler};
}

Status PodFiles::finish_sandbox(const SandboxSpec& addressed) const {
  const std::string of_node = addressed.host_network ? shim::read_file("/etc/hosts") : "";
  return write_driver_file(folder(addressed.uid), "hosts", hosts_file(addressed, of_node), 0644);
}

Status PodFiles::limit_sandbox(const Uid& uid, const Resources& limits) const {
  SHOAL_ASSIGN(const auto config, stored_config(uid));
  return ensure_cgroup(cgroups_, config.onLinux.cgroupParent, limits);
}

Status PodFiles::remove_sandbox(const Uid& uid) const {
  // A damaged config must not prevent the removal of its pod.
  if (const auto config = stored_config(uid); config.ok())
    SHOAL_TRY(remove_pod_cgroup(cgroups_, config->onLinux.cgroupParent));
  std::error_code error;
  std::filesystem::remove_all(folder(uid), error);
  return {};
}

Status PodFiles::add_own_mounts(const Uid& uid, ContainerSpec& spec) const {
  auto is_hosts = [](const Mount& mount) { return mount.container_path == "/etc/hosts"; };
  if (std::none_of(spec.mounts.begin(), spec.mounts.end(), is_hosts))
    spec.mounts.push_back({folder(uid) + "/hosts", "/etc/hosts", spec.read_only_root});
  if (spec.termination_message_path.empty()) return {};
  const std::string name = message_file(spec.name, spec.attempt);
  spec.mounts.push_back({folder(uid) + "/" + name, spec.termination_message_path});
  return write_driver_file(folder(uid), name, "", 0666);  // the container may run as any user
}

Result<v1::CreateContainerRequest> PodFiles::prepare_container(
    const Uid& uid, ContainerSpec spec, ContainerPlace place,
    const std::optional<RuntimeFacts>& runtime) const {
  if (runtime) {
    const std::string handler = shim::read_file(folder(uid) + "/handler");
    SHOAL_ASSIGN(const Protections offered, protections(*runtime, handler, spec.requirements));
    if (!offered.contains(Protection::recursive_read_only))
      for (Mount& mount : spec.mounts) mount.recursive_read_only = false;
  }
  SHOAL_TRY(add_own_mounts(uid, spec));
  SHOAL_ASSIGN(place.sandbox, stored_config(uid));
  const std::string& log_folder = place.sandbox.logFolder;
  SHOAL_TRY(create_log_folder(log_folder, options_.pods_dir + "/" + uid));
  if (!shim::make_folders(log_folder + "/" + spec.name, 0750))
    return Status(Code::internal, shim::with_errno("cannot create the folder for the log"));
  spec.log_path = log_folder + "/" + spec.name + "/" + std::to_string(spec.attempt) + ".log";
  place.cgroup_files = container_cgroup_files(cgroups_, place.sandbox.onLinux.cgroupParent);
  oom_kills(uid).dismiss_earlier();
  return create_container_request(spec, place);
}

Status PodFiles::link_log(const v1::CreateContainerRequest& created, const std::string& id) const {
  const auto& [name, uid, namespace_] = created.sandbox.metadata;
  const std::string& log_folder = created.sandbox.logFolder;
  return link_container_log(log_folder, {namespace_, name, uid}, created.config.metadata.name, id,
                            log_folder + "/" + created.config.logPath);
}

std::string PodFiles::termination_message(const ContainerKey& key, const Container& exited) const {
  std::string message = exited.status.exit.message;
  if (message.empty())
    message = shim::read_end(folder(key.pod_uid) + "/" + message_file(key.name, key.attempt),
                             termination_message_bytes_max);
  if (message.empty() && exited.message_from_log && exited.status.exit.code != 0)
    message = end_of_log(shim::read_end(exited.status.log_path, log_end_read_bytes));
  return json::repair_utf8(message);
}

OomKills PodFiles::oom_kills(const Uid& uid) const {
  const auto config = stored_config(uid);
  const bool has_cgroup = config.ok() && !config->onLinux.cgroupParent.empty();
  return {folder(uid), has_cgroup ? shim::oom_file(cgroups_, config->onLinux.cgroupParent) : ""};
}

Status PodFiles::prepare_stop(const Uid& uid) const {
  oom_kills(uid).dismiss_earlier();
  return {};
}

Exit PodFiles::complete_exit(const ContainerKey& key, const Container& exited) const {
  Exit exit = exited.status.exit;
  exit.message = termination_message(key, exited);
  exit.oom_killed = oom_kills(key.pod_uid).have_ended(key, exit);
  return exit;
}

Status PodFiles::remove_container(const ContainerKey& key, const std::string& log_path) const {
  oom_kills(key.pod_uid).forget(key);
  unlink((folder(key.pod_uid) + "/" + message_file(key.name, key.attempt)).c_str());
  remove_container_log(log_path);
  return {};
}

}  // namespace shoal::runtime::cri
