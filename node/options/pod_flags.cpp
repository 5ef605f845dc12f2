// The flags that say how a node runs pods.

#include <unistd.h>

#include "node/options/flags.hpp"
#include "schema/kinds/core/node_labels.hpp"
#include "schema/model/walk/names.hpp"

namespace shoal::options {
namespace {

void add_container_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  auto number = [] { return po::value<int32_t>(); };
  flags.add_options()("cri-socket", text(),
                      "socket of containerd (default: /run/containerd/containerd.sock)")(
      "kubelet-dir", text(),
      "folder for the volumes of pods and the sockets of drivers (default: /var/lib/kubelet)")(
      "pod-logs-dir", text(),
      "folder for the logs of pods; the folder containers next to it gets links to them (default: "
      "/var/log/pods)")(
      "cni-config-dir", text(),
      "folder in which containerd looks for the pod network; shoald writes 90-shoal.conflist there "
      "(default: /etc/cni/net.d)")("image-pull-seconds", number(),
                                   "how long one pull of an image may take (default: 600)")(
      "image-gc-threshold", number(),
      "disk usage in percent above which unused images are removed; 100: never (default: 85)")(
      "image-gc-seconds", number(),
      "how long an image must be unused before it may be removed (default: 120)")(
      "cgroup-driver", text(),
      "cgroupfs, or systemd if containerd has SystemdCgroup = true (default: cgroupfs)");
}

void add_registration_flags(po::options_description& flags) {
  auto add = flags.add_options();
  add("node-labels", po::value<std::vector<std::string>>(),
      "labels that this node keeps on its Node object, such as disk=ssd,example.com/rack=7");
  add("register-with-taints", po::value<std::vector<std::string>>(),
      "taints with which this node creates its Node object, such as gpu=true:NoSchedule");
  add("provider-id", po::value<std::string>(), "the name of this machine at its cloud provider");
  add("max-pods", po::value<int64_t>(), "how many pods this node runs at most (default: 110)");
}

void add_real_node_flags(po::options_description& flags) {
  auto texts = [] { return po::value<std::vector<std::string>>(); };
  auto seconds = [] { return po::value<int64_t>(); };
  auto add = flags.add_options();
  add("pod-manifest-path", po::value<std::string>(),
      "folder with manifests of pods that this node always runs (default: none)");
  add("system-reserved", texts(),
      "resources that pods may not use, such as cpu=500m,memory=1Gi,ephemeral-storage=5Gi,pid=1000 "
      "(default: a tenth of the memory, at least 256Mi and at most 2Gi)");
  add("eviction-hard", texts(),
      "pods are evicted at once below these thresholds, separated by commas. 0 disables one; those "
      "that you omit keep their default (memory.available<100Mi, nodefs.available<10%, "
      "nodefs.inodesFree<5%, imagefs.available<15%, imagefs.inodesFree<5%, pid.available<0)");
  add("eviction-soft", texts(),
      "thresholds below which pods are evicted gracefully (default: none)");
  add("eviction-soft-seconds", seconds(), "how long a soft threshold is tolerated (default: 90)");
  add("eviction-max-pod-grace-period", seconds(),
      "seconds that a pod may take to stop after a soft threshold (default: 30)");
  add("eviction-pressure-seconds", seconds(),
      "how long the Node keeps a pressure condition after the shortage has ended (default: 300)");
  add("shutdown-max-pod-grace-period", seconds(),
      "seconds that a pod may take to stop when the machine shuts down; 0: leave the pods to the "
      "operating system (default: 30)");
}

Status set_runtime(const po::variables_map& given, RuntimeChoice& runtime) {
  if (!given.count("runtime")) return {};
  const auto& name = given["runtime"].as<std::string>();
  if (name == "process")
    runtime = RuntimeChoice::process;
  else if (name == "simulated")
    runtime = RuntimeChoice::simulated;
  else if (name == "cri")
    runtime = RuntimeChoice::cri;
  else
    return wrong("runtime", "'" + name + "' is not one of cri, process, simulated");
  return {};
}

Status set_containers(const po::variables_map& given, RuntimeChoice runtime, ContainerOptions& o) {
  po::options_description flags;
  add_container_flags(flags);
  for (const auto& flag : flags.options())
    if (given.count(flag->long_name()) && runtime != RuntimeChoice::cri)
      return wrong(flag->long_name(), "needs --runtime cri");
  for (auto [flag, path] : {std::pair("cri-socket", &o.socket),
                            {"cni-config-dir", &o.cni_config_dir},
                            {"kubelet-dir", &o.kubelet_dir},
                            {"pod-logs-dir", &o.pod_logs_dir}}) {
    if (given.count(flag)) *path = given[flag].as<std::string>();
    if (!path->starts_with('/')) return wrong(flag, "must be an absolute path");
    while (path->size() > 1 && path->ends_with('/')) path->pop_back();
  }
  for (auto [flag, time] :
       {std::pair("image-pull-seconds", &o.pull_timeout), {"image-gc-seconds", &o.image_gc_age}}) {
    if (given.count(flag)) *time = std::chrono::seconds(given[flag].as<int32_t>());
    if (*time <= Duration::zero()) return wrong(flag, "must be at least 1");
  }
  if (given.count("image-gc-threshold"))
    o.image_gc_threshold_percent = uint32_t(given["image-gc-threshold"].as<int32_t>());
  if (o.image_gc_threshold_percent > 100) return wrong("image-gc-threshold", "must be 0 to 100");
  std::string driver = "cgroupfs";
  set_text(given, "cgroup-driver", driver);
  if (driver != "cgroupfs" && driver != "systemd")
    return wrong("cgroup-driver", "'" + driver + "' is not one of cgroupfs, systemd");
  if (driver == "systemd") o.cgroup_driver = runtime::CgroupDriver::systemd;
  return {};
}

template <class Target>
Status set_entries(const po::variables_map& given, const char* flag, Target& target,
                   Status (*parse_entry)(const std::string&, Target&)) {
  std::vector<std::string> entries;
  set_texts(given, flag, true, entries);
  for (const std::string& entry : entries)
    if (const Status status = parse_entry(entry, target); !status.ok())
      return wrong(flag, status.message());
  return {};
}

// shoald keeps the state of the cluster in memory, and has to outlive the pods in a shortage.
int64_t default_reserved_memory_bytes() {
  constexpr int64_t mib = 1 << 20;
  const int64_t total_mib = sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE) / mib;
  return std::min(std::clamp<int64_t>(total_mib / 10, 256, 2048), total_mib / 4) * mib;
}

Status set_resource_policy(const po::variables_map& given, agent::ResourcePolicy& policy) {
  SHOAL_TRY(set_entries(given, "system-reserved", policy.reserved, agent::parse_reserved));
  SHOAL_TRY(set_entries(given, "eviction-hard", policy.hard, agent::parse_threshold));
  SHOAL_TRY(set_entries(given, "eviction-soft", policy.soft, agent::parse_threshold));
  SHOAL_TRY(set_seconds(given, "eviction-soft-seconds", policy.soft_delay));
  SHOAL_TRY(set_seconds(given, "eviction-max-pod-grace-period", policy.soft_grace_max, 1));
  SHOAL_TRY(set_seconds(given, "shutdown-max-pod-grace-period", policy.shutdown_grace_max));
  return set_seconds(given, "eviction-pressure-seconds", policy.transition);
}

// Splits KEY or KEY=VALUE, for labels and taints.
Result<std::pair<std::string, std::string>> parse_label(const std::string& text) {
  const size_t equals = text.find('=');
  const std::string key = text.substr(0, equals),
                    value = equals == text.npos ? "" : text.substr(equals + 1);
  for (const auto& faults : {schema::check_label_key(key), schema::check_label_value(value)})
    if (!faults.empty()) return Status(Code::invalid, "'" + text + "': " + faults.front());
  return std::pair(key, value);
}

Status add_label(const std::string& text, Registration& node) {
  SHOAL_ASSIGN(const auto label, parse_label(text));
  if (!core::node_may_set_label(label.first))
    return {Code::invalid,
            "a node may not give itself the label " + label.first + "; use kubectl label node"};
  node.labels[label.first] = label.second;
  return {};
}

Status add_taint(const std::string& text, Registration& node) {
  const size_t colon = text.rfind(':');
  const std::string effect = colon == text.npos ? "" : text.substr(colon + 1);
  if (effect != "NoSchedule" && effect != "PreferNoSchedule" && effect != "NoExecute")
    return {Code::invalid,
            "'" + text + "' must end with :NoSchedule, :PreferNoSchedule or :NoExecute"};
  SHOAL_ASSIGN(const auto label, parse_label(text.substr(0, colon)));
  for (const auto& other : node.taints)
    if (other.key == label.first && other.effect == effect)
      return {Code::invalid, "'" + text + "' has the key and the effect of another taint"};
  node.taints.push_back({label.first, label.second, effect});
  return {};
}

Status set_registration(const po::variables_map& given, Options& o) {
  constexpr int64_t pods_limit = 4096;  // agent::pods_per_node_max
  po::options_description flags;
  add_registration_flags(flags);
  for (const auto& flag : flags.options())
    if (given.count(flag->long_name()) && (o.api_only || o.witness))
      return wrong(flag->long_name(), "cannot be given with --api-only or --witness");
  Registration& node = o.registration;
  SHOAL_TRY(set_entries(given, "node-labels", node, add_label));
  SHOAL_TRY(set_entries(given, "register-with-taints", node, add_taint));
  if (!o.zone.empty() && node.labels.contains("topology.kubernetes.io/zone"))
    return wrong("node-labels", "--zone sets the label topology.kubernetes.io/zone already");
  set_text(given, "provider-id", node.provider_id);
  if (given.count("max-pods")) node.pods_max = given["max-pods"].as<int64_t>();
  if (node.pods_max < 1 || node.pods_max > pods_limit)
    return wrong("max-pods", "must be between 1 and " + std::to_string(pods_limit));
  return {};
}

}  // namespace

void add_pod_flags(po::options_description& flags) {
  add_registration_flags(flags);
  add_container_flags(flags);
  add_real_node_flags(flags);
}

Status set_pod_options(const po::variables_map& given, Options& o) {
  if (o.dev) o.runtime = RuntimeChoice::process;
  if (o.api_only || o.witness) o.runtime = RuntimeChoice::simulated;
  o.runtime_given = given.count("runtime") > 0;
  SHOAL_TRY(set_runtime(given, o.runtime));
  SHOAL_TRY(set_registration(given, o));
  SHOAL_TRY(set_containers(given, o.runtime, o.containers));
  po::options_description flags;
  add_real_node_flags(flags);
  for (const auto& flag : flags.options())
    if (given.count(flag->long_name()) &&
        (o.runtime == RuntimeChoice::simulated || o.api_only || o.witness))
      return wrong(flag->long_name(), "has no effect on a node that runs no real pods");
  set_text(given, "pod-manifest-path", o.pod_manifest_path);
  if (given.count("pod-manifest-path") && !o.pod_manifest_path.starts_with('/'))
    return wrong("pod-manifest-path", "must be an absolute path");
  // The disk of a workstation is often nearly full, and evictions would not change that.
  if (o.dev)
    std::erase_if(o.resources.hard, [](auto& each) { return each.first != agent::Signal::memory; });
  if (o.runtime != RuntimeChoice::simulated)
    o.resources.reserved.memory_bytes = default_reserved_memory_bytes();
  return set_resource_policy(given, o.resources);
}

}  // namespace shoal::options
