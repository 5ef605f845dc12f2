#include "node/runtime/cri/messages/requests.hpp"

#include <charconv>

#include "node/runtime/shim/protocol/cgroup_layout.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::runtime::cri {
namespace {

enum NamespaceMode { of_pod, of_container, of_node, of_target };

int64_t whole_seconds(Duration duration) {
  return std::chrono::ceil<std::chrono::seconds>(duration).count();
}

api::StringMap<std::string> map_of(const Pairs& pairs) {
  api::StringMap<std::string> map;
  for (const auto& [key, value] : pairs) map[key] = value;
  return map;
}

v1::Profile profile_of(const SecurityProfile& profile, const std::string& prefix = {}) {
  const bool named = profile.type == SecurityProfile::Type::localhost;
  return {int32_t(profile.type), named ? prefix + profile.name : ""};
}

std::vector<v1::IdMapping> id_mappings(uint32_t first_id) {
  if (first_id == 0) return {};
  return {{first_id, ids_per_pod}};
}

schema::Boxed<v1::SELinuxOptions> selinux_of(const SELinuxLabel& label) {
  if (label == SELinuxLabel()) return {};
  return v1::SELinuxOptions{label.user, label.role, label.type, label.level};
}

v1::SandboxSecurity sandbox_security(const SandboxSpec& spec, uint32_t first_id) {
  const NamespaceMode own_pids = spec.share_processes ? of_pod : of_container;
  v1::SandboxSecurity security;
  security.namespaces.network = spec.host_network ? of_node : of_pod;
  security.namespaces.pid = spec.host_pid ? of_node : own_pids;
  security.namespaces.ipc = spec.host_ipc ? of_node : of_pod;
  if (first_id != 0)
    security.namespaces.user =
        v1::UserNamespace{of_pod, id_mappings(first_id), id_mappings(first_id)};
  // A filter takes time to compile, and matters only if containers can reach the pause process.
  SecurityProfile seccomp;
  if (spec.share_processes) seccomp.type = SecurityProfile::Type::runtime_default;
  security.seccomp = profile_of(seccomp);
  security.privileged = spec.privileged;
  security.selinux = selinux_of(spec.selinux);
  return security;
}

v1::HostPort host_port(const PortMapping& port) {
  const int protocol = port.protocol == "UDP" ? 1 : port.protocol == "SCTP" ? 2 : 0;
  return {protocol, port.container_port, port.host_port, port.host_ip};
}

api::StringMap<std::string> selector(const std::string& node, const Uid& uid) {
  api::StringMap<std::string> labels{{node_label, node}};
  if (!uid.empty()) labels[uid_label] = uid;
  return labels;
}

v1::LinuxResources linux_resources(const Resources& resources) {
  v1::LinuxResources out;
  out.cpuPeriodUs = resources.cpu_period_us;
  out.cpuQuotaUs = resources.cpu_quota_us;
  out.cpuShares = resources.cpu_shares;
  out.memoryBytes = out.memoryAndSwapBytes = resources.memory_limit_bytes;
  out.oomScoreAdj = resources.oom_score_adj;
  return out;
}

// CRI refuses a group without a user, so the user of the image is named then.
void add_user(v1::ContainerSecurity& security, const ContainerSpec& spec) {
  if (spec.run_as_group) security.group = v1::Number{*spec.run_as_group};
  const std::string& name = spec.image_user;
  const char* name_end = name.data() + name.size();
  int64_t id = 0;
  if (spec.run_as_user)
    security.user = v1::Number{*spec.run_as_user};
  else if (spec.run_as_group && std::from_chars(name.data(), name_end, id).ptr == name_end)
    security.user = v1::Number{id};
  else if (spec.run_as_group)
    security.userName = name;
}

// The runtime protects only the paths that the request names.
void protect_proc(v1::ContainerSecurity& security) {
  security.maskedPaths = {"/proc/acpi",
                          "/proc/asound",
                          "/proc/interrupts",
                          "/proc/kcore",
                          "/proc/keys",
                          "/proc/latency_stats",
                          "/proc/sched_debug",
                          "/proc/scsi",
                          "/proc/timer_list",
                          "/proc/timer_stats",
                          "/sys/devices/virtual/powercap",
                          "/sys/firmware"};
  security.readOnlyPaths = {"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys",
                            "/proc/sysrq-trigger"};
}

v1::ContainerSecurity container_security(const ContainerSpec& spec, const ContainerPlace& place) {
  v1::ContainerSecurity security;
  security.capabilities = {spec.capabilities_added, spec.capabilities_dropped};
  security.privileged = spec.privileged;
  security.namespaces = place.sandbox.onLinux.security.namespaces;
  security.namespaces.targetId = place.target_id;
  if (!place.target_id.empty()) security.namespaces.pid = of_target;
  security.readOnlyRoot = spec.read_only_root;
  security.supplementalGroups.assign(spec.groups.begin(), spec.groups.end());
  security.noNewPrivileges = spec.no_new_privileges;
  security.seccomp = profile_of(spec.seccomp, place.seccomp_folder + "/");
  security.groupsPolicy = spec.strict_groups;
  security.selinux = selinux_of(spec.selinux);
  if (spec.apparmor) security.apparmor = profile_of(*spec.apparmor);
  if (!spec.unmasked_proc) protect_proc(security);
  add_user(security, spec);
  return security;
}

v1::MountConfig mount_config(const Mount& mount, uint32_t first_id) {
  v1::MountConfig out;
  out.containerPath = mount.container_path;
  // The kernel translates the owners, so files keep the IDs that the container sees.
  out.uids = out.gids = id_mappings(first_id);
  if (!mount.image.empty()) {
    out.readOnly = true;
    out.image = v1::ImageSpec{mount.image};
    out.imageSubPath = mount.sub_path.empty() ? "" : mount.sub_path.substr(1);
    return out;
  }
  out.hostPath = mount.host_path;
  out.readOnly = mount.read_only;
  out.propagation = int32_t(mount.propagation);
  out.recursiveReadOnly = mount.recursive_read_only;
  return out;
}

api::StringMap<std::string> container_annotations(const ContainerSpec& spec) {
  auto annotations = map_of(spec.annotations);
  annotations[image_annotation] = spec.image;
  if (spec.message_from_log) annotations[message_from_log_annotation] = "true";
  for (size_t count = 0; const Mount& mount : spec.mounts)
    if (!mount.image.empty())
      annotations[volume_image_annotation + std::to_string(count++)] = mount.image;
  return annotations;
}

// Returns null unless the network list has the plugin that shoal has put there.
json::Value* own_plugin(json::Value& network) {
  json::Value* plugins = network.find("plugins");
  if (!plugins || !plugins->is_array()) return nullptr;
  for (json::Value& plugin : plugins->elements())
    if (const json::Value* type = plugin.find("type"); type && type->text_or_empty() == "ptp")
      return plugin.find("ipam") ? &plugin : nullptr;
  return nullptr;
}

}  // namespace

v1::SandboxConfig sandbox_config(const SandboxSpec& spec, const std::string& node,
                                 const std::string& log_folder, CgroupDriver driver,
                                 uint32_t first_id) {
  v1::SandboxConfig config;
  config.metadata = {spec.name, spec.uid, spec.pod_namespace};
  config.logFolder = log_folder;
  config.dns = {spec.resolver.servers, spec.resolver.searches, spec.resolver.options};
  const auto cgroup =
      spec.cgroup_parent.empty() ? "" : shim::pod_cgroup(spec.cgroup_parent, spec.uid);
  config.onLinux = {cgroup_folder(driver, cgroup), sandbox_security(spec, first_id),
                    map_of(spec.sysctls)};
  if (!spec.host_network) config.hostname = spec.hostname.empty() ? spec.name : spec.hostname;
  for (const PortMapping& port : spec.ports) config.ports.push_back(host_port(port));
  // Log collectors and crictl expect the labels of the kubelet. The pod's own labels are left out,
  // so that a pod cannot pose as another one.
  config.labels = selector(node, spec.uid);
  config.labels["io.kubernetes.pod.name"] = spec.name;
  config.labels["io.kubernetes.pod.namespace"] = spec.pod_namespace;
  // A list of sandboxes repeats all annotations, and its size is limited.
  constexpr size_t entry_bytes = 10;  // for the tags and lengths
  size_t annotation_bytes_left = 8 << 10;
  for (const auto& [key, value] : spec.annotations) {
    const size_t bytes = entry_bytes + key.size() + value.size();
    if (bytes > annotation_bytes_left) continue;
    annotation_bytes_left -= bytes;
    config.annotations[key] = value;
  }
  return config;
}

uint32_t first_id_of(const v1::SandboxConfig& sandbox) {
  const auto& user = sandbox.onLinux.security.namespaces.user;
  return user && !user->uids.empty() ? uint32_t(user->uids.front().firstHostId) : 0;
}

v1::CreateContainerRequest create_container_request(const ContainerSpec& spec,
                                                    const ContainerPlace& place) {
  v1::ContainerConfig config;
  config.metadata = {spec.name, spec.attempt};
  config.image = {spec.image_id, spec.image};
  config.command = spec.command;
  config.args = spec.args;
  config.workingDir = spec.working_dir;
  for (const auto& [name, value] : spec.env) config.env.push_back({name, value});
  config.labels = place.sandbox.labels;
  config.labels["io.kubernetes.container.name"] = spec.name;
  config.annotations = container_annotations(spec);
  config.logPath =
      spec.log_path.substr(std::min(place.sandbox.logFolder.size() + 1, spec.log_path.size()));
  config.openStdin = spec.open_stdin;
  config.stdinOnce = spec.stdin_once;
  config.tty = spec.tty;
  config.onLinux = {linux_resources(spec.resources), container_security(spec, place)};
  config.onLinux.resources.cgroupFiles = map_of(place.cgroup_files);
  for (const Mount& mount : spec.mounts)
    config.mounts.push_back(mount_config(mount, first_id_of(place.sandbox)));
  for (const Mount& device : spec.devices)
    config.devices.push_back(
        {device.container_path, device.host_path, device.read_only ? "r" : "rwm"});
  for (const std::string& name : spec.cdi_devices) config.cdiDevices.push_back({name});
  return {place.sandbox_id, std::move(config), place.sandbox};
}

v1::ResizeRequest resize_request(const std::string& id, const Resources& resources) {
  return {id, linux_resources(resources)};
}

v1::Id id_request(const std::string& id) {
  return {id};
}

v1::StopRequest stop_request(const std::string& id, Duration grace) {
  return {id, whole_seconds(grace)};
}

v1::ExecSyncRequest exec_sync_request(const std::string& id,
                                      const std::vector<std::string>& command, Duration timeout) {
  return {id, command, whole_seconds(timeout)};
}

v1::ExecRequest exec_request(const std::string& id, const StreamRequest& stream) {
  v1::ExecRequest request;
  request.id = id;
  request.command = stream.command;
  request.tty = stream.tty;
  request.input = stream.in;
  request.out = stream.out;
  request.err = stream.err && !stream.tty;
  return request;
}

v1::AttachRequest attach_request(const std::string& id, const StreamRequest& stream) {
  v1::AttachRequest request;
  request.id = id;
  request.tty = stream.tty;
  request.input = stream.in;
  request.out = stream.out;
  request.err = stream.err && !stream.tty;
  return request;
}

v1::PortForwardRequest port_forward_request(const std::string& id, const StreamRequest& stream) {
  return {id, std::vector<int32_t>(stream.ports.begin(), stream.ports.end())};
}

v1::FilteredRequest filtered_request(const std::string& node, const Uid& uid) {
  return {.filter = {.labels = selector(node, uid)}};
}

v1::ContainerListRequest list_containers_request(const std::string& node, const Uid& uid) {
  return {.filter = {.labels = selector(node, uid)}};
}

v1::ImageQuery image_query(const std::string& image) {
  return {.image = {.image = image}};
}

v1::PullRequest pull_request(const std::string& image, const RegistryLogin& login) {
  v1::PullRequest request{.image = {.image = image}};
  if (login != RegistryLogin{}) request.login = v1::Login{login.username, login.password};
  return request;
}

std::string cni_config(const std::string& pod_cidr, const std::string& address_folder,
                       const std::string& present, uint32_t mtu) {
  auto network = json::parse(present);
  if (json::Value* plugin = network.ok() ? own_plugin(*network) : nullptr) {
    const json::Value before = *plugin;
    plugin->find("ipam")->set("subnet", pod_cidr);
    plugin->find("ipam")->set("dataDir", address_folder);
    if (mtu != 0) plugin->set("mtu", int64_t{mtu});
    return *plugin == before ? present : json::print(*network) + "\n";
  }
  // The CNI plugins 0.9 know no later version of the format.
  return R"({"cniVersion": "0.4.0", "name": "shoal", "plugins": [
  {"type": "ptp", )" +
         (mtu != 0 ? "\"mtu\": " + std::to_string(mtu) + ", " : "") +
         R"("ipam": {"type": "host-local", "routes": [{"dst": "0.0.0.0/0"}],
    "subnet": )" +
         json::print(json::Value(pod_cidr)) + R"(, "dataDir": )" +
         json::print(json::Value(address_folder)) + R"(}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
)";
}

}  // namespace shoal::runtime::cri
