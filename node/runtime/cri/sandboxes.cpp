// The part of Pods that handles sandboxes. The driver's folder of a pod contains the file
// "config", which CreateContainer needs again, the file "handler", and the file "hosts". The last
// one is written last; without it, the creation of the sandbox was interrupted.

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "node/runtime/cgroups/pod_cgroups.hpp"
#include "node/runtime/cri/pods.hpp"
#include "node/runtime/host/files.hpp"
#include "node/runtime/hosts_file.hpp"
#include "node/runtime/logs/pod_logs.hpp"

namespace shoal::runtime::cri {

Status write_driver_file(const std::string& folder, const std::string& name,
                         std::string_view content, unsigned mode) {
  const std::string path = folder + "/" + name;
  if (shim::make_folders(folder, 0700) && shim::write_record(folder, name, content, false) &&
      chmod(path.c_str(), mode) == 0)
    return {};
  return {Code::internal, shim::with_errno("cannot write " + path)};
}

Pairs Pods::labels(const Uid& uid) const {
  Pairs labels = {{node_label, options_.node}};
  if (!uid.empty()) labels.emplace_back(uid_label, uid);
  return labels;
}

std::string Pods::stored_config(const Uid& uid) const {
  return shim::read_file(folder(uid) + "/config");
}

bool Pods::has_sandbox(const Uid& uid) const {
  return access((folder(uid) + "/hosts").c_str(), F_OK) == 0 || errno != ENOENT;
}

Result<std::vector<Sandbox>> Pods::sandboxes(const Uid& uid) const {
  SHOAL_ASSIGN(auto list, client_.call("ListPodSandbox", list_sandboxes_request(labels(uid))));
  auto all = read_sandboxes(list);
  for (auto& [id, status] : all) status.ready = status.ready && has_sandbox(status.uid);
  return all;
}

Result<std::string> Pods::ready_sandbox(const Uid& uid) const {
  SHOAL_ASSIGN(const auto all, sandboxes(uid));
  if (!uid.empty() && !all.empty() && all.back().status.ready) return all.back().id;
  return Status(Code::not_found, "pod " + uid + " has no running sandbox on this node");
}

Result<std::string> Pods::address(const std::string& sandbox_id) const {
  SHOAL_ASSIGN(const auto status, client_.call("PodSandboxStatus", id_request(sandbox_id)));
  return read_address(status);
}

Result<std::string> Pods::run_sandbox(const SandboxSpec& spec) {
  SHOAL_TRY(check_sandbox(spec));
  SHOAL_ASSIGN(const auto existing, sandboxes(spec.uid));
  if (!existing.empty() && existing.back().status.ready) return address(existing.back().id);
  if (!existing.empty() || has_sandbox(spec.uid)) SHOAL_TRY(remove_sandbox(spec.uid));
  auto created = create_sandbox(spec);
  if (!created.ok()) (void)remove_sandbox(spec.uid);  // the next attempt tries again
  return created;
}

// With the other driver, containers either fail or run outside the pod's cgroup, where neither the
// pod's limits nor its lease apply. The answer is not kept, because containerd may be restarted
// with another configuration at any time.
Status Pods::check_cgroup_driver(std::string_view verbose_status,
                                 const std::string& handler) const {
  const auto driver = read_cgroup_driver(verbose_status, handler);
  if (!driver || driver == options_.cgroup_driver) return {};
  return {Code::internal,
          driver == CgroupDriver::systemd
              ? "containerd has SystemdCgroup = true; start shoald with --cgroup-driver systemd"
              : "containerd has SystemdCgroup = false; start shoald with --cgroup-driver cgroupfs"};
}

Result<Protections> Pods::protections(std::string_view verbose_status, const std::string& handler,
                                      const std::vector<Requirement>& requirements) const {
  const SecurityModules kernel{
      .apparmor = shim::read_file("/sys/module/apparmor/parameters/enabled").starts_with('Y'),
      .selinux = shim::read_file("/sys/fs/selinux/enforce").starts_with('1')};
  Protections offered = read_protections(verbose_status, handler, kernel);
  const auto [name, version] = client_.version();
  SHOAL_TRY(check_requirements(requirements, offered, name + " " + version));
  return offered;
}

// Returns the first ID of a range that no other pod has. The ranges lie above those that useradd
// gives to users in /etc/subuid.
Result<uint32_t> Pods::free_ids() const {
  constexpr uint32_t first = 1u << 30, end = first + 8192 * ids_per_pod;
  std::set<uint32_t> taken;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(options_.pods_dir, error))
    taken.insert(first_id_of(stored_config(entry.path().filename())));
  if (error)
    return Status(Code::internal, "cannot read " + options_.pods_dir + ": " + error.message());
  for (uint32_t id = first; id < end; id += ids_per_pod)
    if (!taken.contains(id)) return id;
  return Status(Code::internal, "all ranges of user IDs for pods are in use on this node");
}

Result<std::string> Pods::store_config(const SandboxSpec& spec) {
  std::unique_lock lock(ids_mutex_, std::defer_lock);
  uint32_t first_id = 0;
  if (spec.user_namespace) {
    lock.lock();
    SHOAL_ASSIGN(first_id, free_ids());
  }
  const auto log_folder =
      log_folder_of(options_.logs_dir, {spec.pod_namespace, spec.name, spec.uid});
  auto config = sandbox_config(spec, options_.node, log_folder, options_.cgroup_driver, first_id);
  SHOAL_TRY(write_driver_file(folder(spec.uid), "config", config, 0600));
  if (!spec.handler.empty())
    SHOAL_TRY(write_driver_file(folder(spec.uid), "handler", spec.handler, 0600));
  return config;
}

Result<std::string> Pods::create_sandbox(const SandboxSpec& spec) {
  SHOAL_ASSIGN(const auto status, client_.call("Status", Message().number(1, true)));
  SHOAL_TRY(check_cgroup_driver(status, spec.handler));
  SHOAL_TRY(protections(status, spec.handler, spec.requirements));
  SHOAL_ASSIGN(const auto config, store_config(spec));
  SHOAL_TRY(ensure_cgroup(cgroups_, cgroup_of(config), {}));
  const Message request = run_sandbox_request(config, spec.handler);
  SHOAL_ASSIGN(const auto created, client_.start("RunPodSandbox", request));
  SandboxSpec addressed = spec;
  SHOAL_ASSIGN(addressed.ip, address(read_id(created)));
  const auto hosts = hosts_file(addressed, spec.host_network ? shim::read_file("/etc/hosts") : "");
  SHOAL_TRY(write_driver_file(folder(spec.uid), "hosts", hosts, 0644));
  return addressed.ip;
}

Status Pods::limit_sandbox(const Uid& uid, const Resources& limits) const {
  return ensure_cgroup(cgroups_, cgroup_of(stored_config(uid)), limits);
}

Status Pods::remove_sandbox(const Uid& uid) {
  SHOAL_TRY(check_sandbox({.uid = uid}));
  SHOAL_ASSIGN(const auto all, sandboxes(uid));
  for (const Sandbox& sandbox : all) {
    SHOAL_TRY(client_.remove("StopPodSandbox", id_request(sandbox.id)));
    SHOAL_TRY(client_.remove("RemovePodSandbox", id_request(sandbox.id)));
  }
  SHOAL_TRY(remove_pod_cgroup(cgroups_, cgroup_of(stored_config(uid))));
  std::error_code error;
  std::filesystem::remove_all(folder(uid), error);
  return {};
}

// A container that was created but never started is left out. start_container() replaces it.
Status Pods::add_containers(Sandbox& sandbox, const std::vector<ListedContainer>& all,
                            Listed& next) {
  for (const ListedContainer& each : all) {
    if (each.sandbox_id != sandbox.id) continue;
    const auto known = listed_.containers.find({each.id, each.state});
    auto status = known == listed_.containers.end() ? inspect(each.key, each.id) : known->second;
    if (status.status().code() == Code::not_found) continue;
    SHOAL_TRY(status);
    next.containers[{each.id, each.state}] = *status;
    if (status->state != ContainerState::created) sandbox.status.containers.push_back(*status);
  }
  return {};
}

Result<std::vector<SandboxStatus>> Pods::list() {
  std::lock_guard lock(listed_mutex_);
  SHOAL_TRY(client_.refresh_version());
  SHOAL_ASSIGN(auto all, sandboxes());
  SHOAL_ASSIGN(const auto all_containers, containers());
  Listed next;
  std::vector<SandboxStatus> result;
  for (Sandbox& sandbox : all) {
    const auto known = listed_.addresses.find(sandbox.id);
    auto ip = known == listed_.addresses.end() ? address(sandbox.id) : known->second;
    if (ip.status().code() == Code::not_found) continue;
    SHOAL_ASSIGN(sandbox.status.ip, ip);
    if (sandbox.status.ready) next.addresses[sandbox.id] = *ip;
    SHOAL_TRY(add_containers(sandbox, all_containers, next));
    result.push_back(std::move(sandbox.status));
  }
  listed_ = std::move(next);
  return result;
}

}  // namespace shoal::runtime::cri
