#include "node/runtime/cri/messages/requests.hpp"

#include <charconv>

#include "node/runtime/shim_protocol/cgroup_layout.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::runtime::cri {
namespace {

enum NamespaceMode { of_pod, of_container, of_node, of_target };

int64_t whole_seconds(Duration duration) {
  return std::chrono::ceil<std::chrono::seconds>(duration).count();
}

Message int64_value(int64_t value) {
  return Message().number(1, value);
}

Message security_profile(const SecurityProfile& profile, const std::string& prefix = {}) {
  const bool named = profile.type == SecurityProfile::Type::localhost;
  return Message().number(1, int(profile.type)).text(2, named ? prefix + profile.name : "");
}

Message id_mapping(uint32_t first_id) {
  return Message().number(1, first_id).number(3, ids_per_pod);
}

void add_user_namespace(Message& namespaces, uint32_t first_id) {
  if (first_id == 0) return;
  const Message ids = id_mapping(first_id);
  namespaces.message(5, Message().number(1, of_pod).message(2, ids).message(3, ids));
}

void add_selinux(Message& security, uint32_t field, const SELinuxLabel& label) {
  if (label == SELinuxLabel()) return;
  security.message(
      field,
      Message().text(1, label.user).text(2, label.role).text(3, label.type).text(4, label.level));
}

Message sandbox_security(const SandboxSpec& spec, uint32_t first_id) {
  const NamespaceMode own_pids = spec.share_processes ? of_pod : of_container;
  Message namespaces;
  namespaces.number(1, spec.host_network ? of_node : of_pod)
      .number(2, spec.host_pid ? of_node : own_pids)
      .number(3, spec.host_ipc ? of_node : of_pod);
  add_user_namespace(namespaces, first_id);
  // A filter takes time to compile, and matters only if containers can reach the pause process.
  SecurityProfile seccomp;
  if (spec.share_processes) seccomp.type = SecurityProfile::Type::runtime_default;
  Message security;
  security.message(1, namespaces).number(6, spec.privileged).message(9, security_profile(seccomp));
  add_selinux(security, 2, spec.selinux);
  return security;
}

Message port_mapping(const PortMapping& port) {
  const int protocol = port.protocol == "UDP" ? 1 : port.protocol == "SCTP" ? 2 : 0;
  return Message()
      .number(1, protocol)
      .number(2, port.container_port)
      .number(3, port.host_port)
      .text(4, port.host_ip);
}

// Log collectors and crictl expect the labels of the kubelet.
Pairs pod_labels(Fields sandbox_metadata, const std::string& node) {
  return {{"io.kubernetes.pod.name", sandbox_metadata.text(1)},
          {uid_label, sandbox_metadata.text(2)},
          {"io.kubernetes.pod.namespace", sandbox_metadata.text(3)},
          {node_label, node}};
}

Message linux_resources(const Resources& resources) {
  const int64_t memory_and_swap_bytes = resources.memory_limit_bytes;
  return Message()
      .number(1, resources.cpu_period_us)
      .number(2, resources.cpu_quota_us)
      .number(3, resources.cpu_shares)
      .number(4, resources.memory_limit_bytes)
      .number(5, resources.oom_score_adj)
      .number(10, memory_and_swap_bytes);
}

Message container_namespaces(const ContainerPlace& place) {
  const Fields of_sandbox = Fields(place.sandbox_config).message(8).message(2).message(1);
  const int64_t network = of_sandbox.number(1), ipc = of_sandbox.number(3);
  const int64_t pids = place.target_id.empty() ? of_sandbox.number(2) : int64_t{of_target};
  Message namespaces;
  namespaces.number(1, network).number(2, pids).number(3, ipc).text(4, place.target_id);
  add_user_namespace(namespaces, first_id_of(place.sandbox_config));
  return namespaces;
}

// CRI refuses a group without a user, so the user of the image is named then.
void add_user(Message& security, const ContainerSpec& spec) {
  if (spec.run_as_group) security.message(12, int64_value(*spec.run_as_group));
  const std::string& name = spec.image_user;
  const char* name_end = name.data() + name.size();
  int64_t id = 0;
  if (spec.run_as_user)
    security.message(5, int64_value(*spec.run_as_user));
  else if (spec.run_as_group && std::from_chars(name.data(), name_end, id).ptr == name_end)
    security.message(5, int64_value(id));
  else if (spec.run_as_group)
    security.text(6, name);
}

Message container_security(const ContainerSpec& spec, const ContainerPlace& place) {
  // The runtime protects only the paths that the request names.
  const std::vector<std::string> masked = {"/proc/acpi",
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
  const std::vector<std::string> read_only = {"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys",
                                              "/proc/sysrq-trigger"};
  Message security;
  security
      .message(1, Message().texts(1, spec.capabilities_added).texts(2, spec.capabilities_dropped))
      .number(2, spec.privileged)
      .message(3, container_namespaces(place))
      .number(7, spec.read_only_root)
      .numbers(8, {spec.groups.begin(), spec.groups.end()})
      .number(11, spec.no_new_privileges)
      .message(15, security_profile(spec.seccomp, place.seccomp_folder + "/"))
      .number(17, spec.strict_groups);
  if (!spec.unmasked_proc) security.texts(13, masked).texts(14, read_only);
  add_selinux(security, 4, spec.selinux);
  if (spec.apparmor) security.message(16, security_profile(*spec.apparmor));
  add_user(security, spec);
  return security;
}

Message device_message(const Mount& device) {
  const char* permissions = device.read_only ? "r" : "rwm";
  return Message().text(1, device.container_path).text(2, device.host_path).text(3, permissions);
}

Message mount_message(const Mount& mount) {
  if (!mount.image.empty())
    return Message()
        .text(1, mount.container_path)
        .number(3, true)
        .message(9, Message().text(1, mount.image))
        .text(10, mount.sub_path.empty() ? "" : mount.sub_path.substr(1));
  return Message()
      .text(1, mount.container_path)
      .text(2, mount.host_path)
      .number(3, mount.read_only)
      .number(5, int(mount.propagation))
      .number(8, mount.recursive_read_only);
}

// Returns null unless the network list has the plugin that shoal has put there.
json::Value* own_ipam(json::Value& network) {
  json::Value* plugins = network.find("plugins");
  if (!plugins || !plugins->is_array()) return nullptr;
  for (json::Value& plugin : plugins->elements())
    if (const json::Value* type = plugin.find("type"); type && type->text_or_empty() == "ptp")
      return plugin.find("ipam");
  return nullptr;
}

}  // namespace

std::string sandbox_config(const SandboxSpec& spec, const std::string& node,
                           const std::string& log_folder, CgroupDriver driver, uint32_t first_id) {
  Message metadata, dns, on_linux, config;
  metadata.text(1, spec.name).text(2, spec.uid).text(3, spec.pod_namespace);
  dns.texts(1, spec.resolver.servers)
      .texts(2, spec.resolver.searches)
      .texts(3, spec.resolver.options);
  const auto cgroup =
      spec.cgroup_parent.empty() ? "" : shim::pod_cgroup(spec.cgroup_parent, spec.uid);
  on_linux.text(1, cgroup_folder(driver, cgroup))
      .message(2, sandbox_security(spec, first_id))
      .map(3, spec.sysctls);
  config.message(1, metadata).text(3, log_folder).message(4, dns);
  if (!spec.host_network) config.text(2, spec.hostname.empty() ? spec.name : spec.hostname);
  for (const PortMapping& port : spec.ports) config.message(5, port_mapping(port));
  // The pod's own labels are left out, so that a pod cannot pose as another one.
  config.map(6, pod_labels(Fields(metadata.bytes()), node));
  // A list of sandboxes repeats all annotations, and its size is limited.
  size_t annotation_bytes_left = 8 << 10;
  for (const auto& annotation : spec.annotations) {
    const size_t bytes = annotation.first.size() + annotation.second.size();
    if (bytes > annotation_bytes_left) continue;
    annotation_bytes_left -= bytes;
    config.map(7, {annotation});
  }
  return config.message(8, on_linux).bytes();
}

uint32_t first_id_of(std::string_view sandbox_config) {
  const Fields namespaces = Fields(sandbox_config).message(8).message(2).message(1);
  return uint32_t(namespaces.message(5).message(2).number(1));
}

std::string cgroup_of(std::string_view sandbox_config) {
  return Fields(sandbox_config).message(8).text(1);
}

std::string log_folder_in(std::string_view sandbox_config) {
  return Fields(sandbox_config).text(3);
}

Message run_sandbox_request(const std::string& sandbox_config, const std::string& handler) {
  return Message().text(1, sandbox_config).text(2, handler);
}

Message create_container_request(const ContainerSpec& spec, const ContainerPlace& place) {
  const Fields sandbox(place.sandbox_config);
  Pairs labels = pod_labels(sandbox.message(1), sandbox.entry(6, node_label));
  labels.emplace_back("io.kubernetes.container.name", spec.name);
  Pairs annotations = spec.annotations;
  annotations.emplace_back(image_annotation, spec.image);
  if (spec.message_from_log) annotations.emplace_back(message_from_log_annotation, "true");
  for (size_t count = 0; const Mount& mount : spec.mounts)
    if (!mount.image.empty())
      annotations.emplace_back(volume_image_annotation + std::to_string(count++), mount.image);
  const size_t log_folder_size = std::min(sandbox.text(3).size() + 1, spec.log_path.size());
  Message on_linux, config;
  on_linux.message(1, linux_resources(spec.resources).map(9, place.cgroup_files))
      .message(2, container_security(spec, place));
  config.message(1, Message().text(1, spec.name).number(2, spec.attempt))
      .message(2, Message().text(1, spec.image_id).text(18, spec.image))
      .texts(3, spec.command)
      .texts(4, spec.args)
      .text(5, spec.working_dir)
      .map(6, spec.env)
      .map(9, labels)
      .map(10, annotations)
      .text(11, spec.log_path.substr(log_folder_size))
      .number(12, spec.open_stdin)
      .number(13, spec.stdin_once)
      .number(14, spec.tty)
      .message(15, on_linux);
  const uint32_t first_id = first_id_of(place.sandbox_config);
  for (const Mount& mount : spec.mounts) {
    Message mounted = mount_message(mount);
    // The kernel translates the owners, so files keep the IDs that the container sees.
    if (first_id != 0) mounted.message(6, id_mapping(first_id)).message(7, id_mapping(first_id));
    config.message(7, mounted);
  }
  for (const Mount& device : spec.devices) config.message(8, device_message(device));
  for (const std::string& name : spec.cdi_devices) config.message(17, Message().text(1, name));
  return id_request(place.sandbox_id).message(2, config).text(3, place.sandbox_config);
}

Message resize_request(const std::string& id, const Resources& resources) {
  return id_request(id).message(2, linux_resources(resources));
}

Message id_request(const std::string& id) {
  return Message().text(1, id);
}

Message verbose_status_request(const std::string& id) {
  return id_request(id).number(2, true);
}

Message stop_request(const std::string& id, Duration grace) {
  return id_request(id).number(2, whole_seconds(grace));
}

Message exec_sync_request(const std::string& id, const std::vector<std::string>& command,
                          Duration timeout) {
  return id_request(id).texts(2, command).number(3, whole_seconds(timeout));
}

std::pair<const char*, Message> stream_request(const std::string& id, const StreamRequest& s) {
  Message request = id_request(id);
  if (s.verb == StreamRequest::Verb::port_forward)
    return {"PortForward", request.numbers(2, {s.ports.begin(), s.ports.end()})};
  const bool err = s.err && !s.tty;
  if (s.verb == StreamRequest::Verb::attach)
    return {"Attach", request.number(2, s.in).number(3, s.tty).number(4, s.out).number(5, err)};
  request.texts(2, s.command);
  return {"Exec", request.number(3, s.tty).number(4, s.in).number(5, s.out).number(6, err)};
}

Message list_sandboxes_request(const Pairs& labels) {
  return Message().message(1, Message().map(3, labels));
}

Message list_containers_request(const Pairs& labels) {
  return Message().message(1, Message().map(4, labels));
}

Message list_stats_request(const Pairs& labels) {
  return Message().message(1, Message().map(3, labels));
}

Message image_request(const std::string& image) {
  return Message().message(1, Message().text(1, image));
}

Message pull_request(const std::string& image, const RegistryLogin& login) {
  if (login == RegistryLogin{}) return image_request(image);
  return image_request(image).message(2, Message().text(1, login.username).text(2, login.password));
}

std::string cni_config(const std::string& pod_cidr, const std::string& address_folder,
                       const std::string& present) {
  auto network = json::parse(present);
  if (json::Value* ipam = network.ok() ? own_ipam(*network) : nullptr) {
    const json::Value before = *ipam;
    ipam->set("subnet", pod_cidr);
    ipam->set("dataDir", address_folder);
    return *ipam == before ? present : json::print(*network) + "\n";
  }
  return R"({"cniVersion": "1.0.0", "name": "shoal", "plugins": [
  {"type": "ptp", "ipam": {"type": "host-local", "routes": [{"dst": "0.0.0.0/0"}],
    "subnet": )" +
         json::print(json::Value(pod_cidr)) + R"(, "dataDir": )" +
         json::print(json::Value(address_folder)) + R"(}},
  {"type": "portmap", "capabilities": {"portMappings": true}}]}
)";
}

}  // namespace shoal::runtime::cri
