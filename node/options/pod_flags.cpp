// The flags that say how a node runs pods.

#include "node/options/flags.hpp"

namespace shoal::node {
namespace {

void add_container_flags(po::options_description& flags) {
  auto text = [] { return po::value<std::string>(); };
  auto number = [] { return po::value<int32_t>(); };
  flags.add_options()("cri-socket", text(),
                      "socket of containerd (default: /run/containerd/containerd.sock)")(
      "kubelet-dir", text(),
      "folder in which CSI and DRA drivers register and mount volumes (default: /var/lib/kubelet)")(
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

void add_real_node_flags(po::options_description& flags) {
  auto texts = [] { return po::value<std::vector<std::string>>(); };
  auto seconds = [] { return po::value<int64_t>(); };
  auto add = flags.add_options();
  add("pod-manifest-path", po::value<std::string>(),
      "folder with manifests of pods that this node always runs (default: none)");
  add("system-reserved", texts(),
      "resources that pods may not use, such as cpu=500m,memory=1Gi,ephemeral-storage=5Gi,pid=1000 "
      "(default: none)");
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
                            {"kubelet-dir", &o.kubelet_dir}}) {
    if (given.count(flag)) *path = given[flag].as<std::string>();
    if (!path->starts_with('/')) return wrong(flag, "must be an absolute path");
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

Status set_resource_policy(const po::variables_map& given, agent::ResourcePolicy& policy) {
  SHOAL_TRY(set_entries(given, "system-reserved", policy.reserved, agent::parse_reserved));
  SHOAL_TRY(set_entries(given, "eviction-hard", policy.hard, agent::parse_threshold));
  SHOAL_TRY(set_entries(given, "eviction-soft", policy.soft, agent::parse_threshold));
  SHOAL_TRY(set_seconds(given, "eviction-soft-seconds", policy.soft_delay));
  SHOAL_TRY(set_seconds(given, "eviction-max-pod-grace-period", policy.soft_grace_max, 1));
  SHOAL_TRY(set_seconds(given, "shutdown-max-pod-grace-period", policy.shutdown_grace_max));
  return set_seconds(given, "eviction-pressure-seconds", policy.transition);
}

}  // namespace

void add_pod_flags(po::options_description& flags) {
  add_container_flags(flags);
  add_real_node_flags(flags);
}

Status set_pod_options(const po::variables_map& given, Options& o) {
  if (o.dev) o.runtime = RuntimeChoice::process;
  if (o.api_only || o.witness) o.runtime = RuntimeChoice::simulated;
  o.runtime_given = given.count("runtime") > 0;
  SHOAL_TRY(set_runtime(given, o.runtime));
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
  return set_resource_policy(given, o.resources);
}

}  // namespace shoal::node
