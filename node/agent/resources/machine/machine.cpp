#include "node/agent/resources/machine/machine.hpp"

#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "node/agent/lifecycle/qos.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/lifecycle/static_pod.hpp"
#include "node/agent/resources/machine/disk_usage.hpp"
#include "node/agent/volumes/volume_writer.hpp"
#include "node/base/disk_reserve/disk_reserve.hpp"
#include "node/base/folder_entries.hpp"
#include "node/runtime/cgroups/pod_cgroups.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/host/subfolders.hpp"

namespace shoal::agent {
namespace {

using Cause = Eviction::Cause;

constexpr const char* eviction_file = "/evicted";
constexpr const char* rank_file = "rank";
constexpr const char* starts_file = "starts-on-full-disk";
constexpr int starts_until_reserve = 3, starts_until_last_resort = 6;
constexpr Duration restart_gap_max = 1min;  // after a longer time, the count of starts begins again

int64_t number_after(const std::string& text, std::string_view label) {
  const size_t at = text.find(label);
  return at == text.npos ? 0 : std::atoll(text.c_str() + at + label.size());
}

// Returns the device. File systems that allocate inodes on demand report none.
dev_t add_disk(const std::string& folder, Signal bytes, Signal inodes, Levels& levels) {
  struct statvfs disk;
  struct stat file;
  if (statvfs(folder.c_str(), &disk) != 0 || stat(folder.c_str(), &file) != 0) return 0;
  if (disk.f_blocks > 0)
    levels.of[bytes] = {int64_t(disk.f_bavail * disk.f_frsize),
                        int64_t(disk.f_blocks * disk.f_frsize)};
  if (disk.f_files > 0) levels.of[inodes] = {int64_t(disk.f_favail), int64_t(disk.f_files)};
  return file.st_dev;
}

// containerd's own figure may be too old to show that a pod has just filled the disk.
void measure_layers(PodUsage& usage, std::optional<dev_t> only_on = {}) {
  const auto layers = mounted_layers();
  if (layers.empty()) return;
  for (auto& [name, container] : usage.containers) {
    const auto folder = layers.find(container.id);
    if (folder == layers.end())
      usage.layers_outdated |= !container.id.empty();  // it has just stopped
    else if (const DiskUsage layer = usage_below(folder->second, only_on); layer.inodes > 0)
      container.layer = layer;
  }
}

// Finds the containers of a pod without the runtime. They are named by their cgroups.
PodUsage containers_in_cgroups(const Machine& machine, const Uid& uid) {
  PodUsage usage;
  for (const std::string& cgroup : machine.container_cgroups(uid)) {
    const std::string name = cgroup.substr(cgroup.rfind('/') + 1);
    const std::string id = name.substr(name.rfind('-') + 1);  // systemd: cri-containerd-ID.scope
    usage.containers[cgroup].id = id.substr(0, id.find('.'));
  }
  return usage;
}

std::vector<pid_t> processes_of(const Machine& machine, const Uid& pod) {
  std::vector<pid_t> all;
  for (const std::string& cgroup : machine.container_cgroups(pod)) {
    std::ifstream list(machine.layout.pids + cgroup + "/cgroup.procs");
    for (pid_t pid = 0; list >> pid;) all.push_back(pid);
  }
  return all;
}

// The disk with the folders of the pods.
struct PodDisk {
  dev_t device;
  int64_t threshold;  // the hard one, in bytes
  bool is_full;
};

PodDisk pod_disk_of(const Machine& machine) {
  Levels disk;
  const dev_t device = add_disk(machine.pods_dir, Signal::node_bytes, Signal::node_inodes, disk);
  const auto [available, capacity] = disk.of[Signal::node_bytes];
  const int64_t threshold = Thresholds(machine.policy.hard)[Signal::node_bytes].of(capacity);
  return {device, threshold, available < std::min<int64_t>(threshold, node::disk_reserve_bytes)};
}

struct Candidate {
  Uid uid;
  int64_t bytes = 0;
  int32_t priority = 0;
};

// Ranks the pods without their objects and without the runtime. Static pods are left out.
std::multimap<EvictionRank, Candidate> rank_pods_on(const Machine& machine, dev_t device) {
  std::multimap<EvictionRank, Candidate> ranked;
  if (machine.pods_cgroup.empty()) return ranked;
  for (const Uid& uid : shim::subfolders(machine.pods_dir)) {
    if (is_static_uid(uid)) continue;
    const std::string folder = pod_folder(machine.pods_dir, uid);
    PodUsage usage = containers_in_cgroups(machine, uid);
    measure_layers(usage, device);
    DiskUsage layers;
    for (const auto& [cgroup, container] : usage.containers) layers += container.layer;
    const DeletedFiles deleted = deleted_files_of(processes_of(machine, uid), device);
    if (layers.inodes > 0) layers += deleted.in_layers;  // otherwise, they are on another disk
    Candidate pod{uid, layers.bytes + deleted.on_device.bytes};
    for (const char* part : {empty_dir_volumes, "logs/.", "cri"})
      pod.bytes += usage_below(folder + "/" + part, device).bytes;
    int64_t request = 0;
    std::ifstream(folder + "/" + rank_file) >> pod.priority >> request;
    ranked.emplace(eviction_rank(pod.priority, request - pod.bytes), pod);
  }
  return ranked;
}

// Stopping the pod is not enough, because another one may be filling the disk.
void kill_and_delete_files(const Machine& machine, const Uid& pod) {
  const auto layers = mounted_layers();
  const auto containers = containers_in_cgroups(machine, pod).containers;
  for (int waits_left = 200; const auto& [cgroup, container] : containers)
    while (kill_cgroup(machine.layout, cgroup) > 0 && waits_left-- > 0) usleep(10'000);
  std::error_code error;
  for (const auto& [cgroup, container] : containers) {
    if (!layers.contains(container.id)) continue;
    for (std::filesystem::directory_iterator at(layers.at(container.id), error), end;
         !error && at != end; at.increment(error))
      remove_tree(at->path());
  }
  const std::string folder = pod_folder(machine.pods_dir, pod);
  release_storage(folder, true);
  // Containers can write to these files. The runtime still needs them to remove the pod.
  for (const auto& file : node::entries_of(folder + "/cri"))
    if (std::error_code ignored; file.filename() != "config")
      std::filesystem::resize_file(file, 0, ignored);
}

// Returns the number of starts that have followed each other closely, including this one.
int count_start(const std::string& memory_folder) {
  const Duration now = std::chrono::steady_clock::now().time_since_epoch();
  int starts = 0;
  Duration::rep last = 0;
  std::ifstream(memory_folder + "/" + starts_file) >> starts >> last;
  starts = std::chrono::abs(now - Duration(last)) <= restart_gap_max ? starts + 1 : 1;
  shim::write_record(memory_folder, starts_file,
                     std::to_string(starts) + " " + std::to_string(now.count()) + "\n", false);
  return starts;
}

void evict_at_once(const Machine& machine, const Uid& pod) {
  const Eviction eviction{.cause = Cause::node_pressure};
  machine.record_eviction(pod, eviction);
  kill_and_delete_files(machine, pod);
  machine.record_eviction(pod, eviction);  // in case the disk had no room for the record
}

}  // namespace

int64_t pid_capacity() {
  return std::min(std::atoll(shim::read_file("/proc/sys/kernel/pid_max").c_str()),
                  std::atoll(shim::read_file("/proc/sys/kernel/threads-max").c_str()));
}

std::optional<VolumeUsage> measure_volume(const std::string& path) {
  Levels disk, parent;
  const dev_t device = add_disk(path + "/.", Signal::node_bytes, Signal::node_inodes, disk);
  if (device == 0) return {};
  VolumeUsage volume{{}, disk.of[Signal::node_bytes], disk.of[Signal::node_inodes]};
  struct statvfs own;
  if (add_disk(path + "/..", Signal::node_bytes, Signal::node_inodes, parent) == device)
    volume.used = usage_below(path + "/.");
  else if (statvfs(path.c_str(), &own) == 0)
    volume.used = {int64_t((own.f_blocks - own.f_bfree) * own.f_frsize),
                   int64_t(own.f_files - own.f_ffree)};
  return volume;
}

Levels Machine::levels(const std::optional<std::string>& image_folder) const {
  Levels all;
  shim::CgroupUsage pods;
  if (!pods_cgroup.empty()) pods = cgroup_usage(layout, cgroup_folder(driver, pods_cgroup));
  const auto add = [&](Signal signal, Level level, int64_t limit, uint64_t used) {
    if (limit > 0) level.available = std::min(level.available, limit - int64_t(used));
    if (level.capacity > 0)
      all.of[signal] = {std::max<int64_t>(level.available, 0), level.capacity};
  };
  const std::string memory = shim::read_file("/proc/meminfo");
  add(Signal::memory,
      {number_after(memory, "MemAvailable:") << 10, number_after(memory, "MemTotal:") << 10},
      pods_limits.memory_limit_bytes, pods.working_set_bytes);
  const int64_t pids = pid_capacity(),
                threads = number_after(shim::read_file("/proc/loadavg"), "/");
  add(Signal::pids, {pids - threads, pids}, pods_limits.pids_limit, pods.pids);
  const dev_t node = add_disk(pods_dir, Signal::node_bytes, Signal::node_inodes, all);
  if (!image_folder)
    all.images = ImageLocation::unknown;
  else if (const dev_t images =
               add_disk(*image_folder, Signal::image_bytes, Signal::image_inodes, all))
    all.images = images == node ? ImageLocation::same_disk : ImageLocation::other_disk;
  else
    all.images = ImageLocation::none;
  return all;
}

Status Machine::configure_cgroups(const std::vector<std::shared_ptr<const core::Pod>>& pods) const {
  if (pods_cgroup.empty() || pods.empty()) return {};
  std::map<std::string, api::Quantity> requests = {{pods_cgroup, {}}};
  for (const auto& pod : pods)
    requests[cgroup_parent_of(*pod, pods_cgroup)] += pod_request(pod->spec, "cpu");
  Status result;
  for (const auto& [cgroup, cpu] : requests) {
    const auto limits = cgroup == pods_cgroup ? pods_limits : cgroup_limits(cpu, {}, {});
    if (auto set = ensure_cgroup(layout, cgroup_folder(driver, cgroup), limits); !set.ok())
      result = set;
  }
  return result;
}

// On a full disk, the file stays empty.
void Machine::record_eviction(const Uid& pod, const Eviction& eviction) const {
  const std::string path = pod_folder(pods_dir, pod) + eviction_file;
  const char* cause = eviction.cause == Cause::own_limit ? "limit\n" : "pressure\n";
  if (mknod(path.c_str(), S_IFREG | 0600, 0) == 0) shim::write_file(path, cause + eviction.message);
}

std::map<Uid, Eviction> Machine::recorded_evictions() const {
  std::map<Uid, Eviction> all;
  for (const Uid& pod : shim::subfolders(pods_dir)) {
    const std::string path = pod_folder(pods_dir, pod) + eviction_file;
    if (struct stat file; stat(path.c_str(), &file) != 0) continue;
    const std::string text = shim::read_file(path), message = text.substr(text.find('\n') + 1);
    all[pod] = {
        .message = message.empty() ? "The node was low on resource: ephemeral-storage. " : message,
        .cause = text.starts_with("limit\n") ? Cause::own_limit : Cause::node_pressure};
  }
  return all;
}

void Machine::record_rank(const core::Pod& pod) const {
  const int64_t priority = pod.spec.priority.value_or(0),
                request = pod_request(pod.spec, "ephemeral-storage").value();
  if (priority == 0 && request == 0) return;
  shim::write_record(pod_folder(pods_dir, pod.metadata.uid), rank_file,
                     std::to_string(priority) + " " + std::to_string(request) + "\n", false);
}

bool Machine::is_disk_full() const {
  return pod_disk_of(*this).is_full;
}

std::vector<Uid> Machine::make_room_to_start(const std::string& memory_folder) const {
  const PodDisk disk = pod_disk_of(*this);
  if (!disk.is_full) return {};
  const auto ranked = rank_pods_on(*this, disk.device);
  for (const auto& [rank, pod] : ranked) {
    if (pod.bytes <= disk.threshold) continue;
    evict_at_once(*this, pod.uid);
    return {pod.uid};
  }
  const int starts = count_start(memory_folder);
  if (starts >= starts_until_reserve) release_reserve();
  std::vector<Uid> victims;
  for (const auto& [rank, pod] : ranked) {
    if (starts < starts_until_last_resort || !is_disk_full()) break;
    if (pod.priority >= system_priority_min || processes_of(*this, pod.uid).empty()) continue;
    evict_at_once(*this, pod.uid);
    victims.push_back(pod.uid);
  }
  return victims;
}

void Machine::keep_reserves() const {
  if (!data_dir.empty()) node::keep_disk_reserve(data_dir);
  if (!reserve_folder.empty() && shim::make_folders(reserve_folder, 0700))
    node::keep_disk_reserve(reserve_folder);
}

void Machine::release_reserve() const {
  if (!reserve_folder.empty()) node::release_disk_reserve(reserve_folder);
}

std::vector<std::string> Machine::container_cgroups(const Uid& pod) const {
  std::vector<std::string> all;
  if (pods_cgroup.empty()) return all;
  for (const char* qos : {"", burstable_cgroup, best_effort_cgroup, lease_bound_cgroup}) {
    const std::string parent = cgroup_folder(driver, shim::pod_cgroup(pods_cgroup + qos, pod));
    for (const std::string& name : shim::subfolders(layout.pids + parent))
      all.push_back(parent + "/" + name);
  }
  return all;
}

std::string Machine::network_counters(const Uid& pod) const {
  for (const std::string& cgroup : container_cgroups(pod))
    if (pid_t pid = 0; std::ifstream(layout.pids + cgroup + "/cgroup.procs") >> pid)
      return shim::read_file("/proc/" + std::to_string(pid) + "/net/dev");
  return {};
}

void Machine::measure_cgroup(PodUsage& usage) const {
  if (pods_cgroup.empty()) return;
  const auto cgroup =
      shim::pod_cgroup(cgroup_parent_of(*usage.pod, pods_cgroup), usage.pod->metadata.uid);
  const shim::CgroupUsage used = cgroup_usage(layout, cgroup_folder(driver, cgroup));
  usage.memory_bytes = std::max(usage.memory_bytes, int64_t(used.working_set_bytes));
  usage.pids = int64_t(used.pids);
}

void Machine::measure_files(PodUsage& usage) const {
  const core::PodSpec& spec = usage.pod->spec;
  const std::string folder = pod_folder(pods_dir, usage.pod->metadata.uid);
  for (const auto& volume : spec.volumes)
    if (volume.emptyDir)
      usage.volumes[volume.name] = usage_below(volume_path({.name = volume.name}, folder));
  measure_layers(usage);
  usage.runtime_files = usage_below(folder + "/cri");
  const auto add_logs = [&](const auto& containers) {
    for (const auto& each : containers)
      usage.containers[each.name].logs = usage_below(folder + "/logs/" + each.name);
  };
  add_logs(spec.initContainers);
  add_logs(spec.containers);
  add_logs(spec.ephemeralContainers);
}

void Machine::measure_unreported_files(PodUsage& usage) const {
  const Uid& uid = usage.pod->metadata.uid;
  PodUsage unreported = containers_in_cgroups(*this, uid);
  for (const auto& reported : usage.containers)
    std::erase_if(unreported.containers,
                  [&](const auto& each) { return each.second.id == reported.second.id; });
  measure_layers(unreported);
  for (const auto& [cgroup, container] : unreported.containers)
    usage.other_layer_files += container.layer;
  const DeletedFiles deleted =
      deleted_files_of(processes_of(*this, uid), pod_disk_of(*this).device);
  usage.other_layer_files += deleted.in_layers;
  usage.deleted_files += deleted.on_device;
}

void add_stats(PodUsage& usage, const Result<std::vector<runtime::ContainerStats>>& stats) {
  if (!stats.ok()) {
    usage.stats_failed = stats.status().code() != Code::not_found;  // no sandbox, no layers
    return;
  }
  for (const runtime::ContainerStats& each : *stats) {
    if (!each.running) {
      usage.other_layer_files += {int64_t(each.layer_bytes), int64_t(each.layer_inodes)};
      usage.layers_outdated |= each.layer_outdated;
      continue;
    }
    ContainerUsage& container = usage.containers[each.name];
    container.id = each.id;
    container.memory_bytes += int64_t(each.memory_working_set_bytes);
    container.layer = {int64_t(each.layer_bytes), int64_t(each.layer_inodes)};
    usage.memory_bytes += int64_t(each.memory_working_set_bytes);
  }
}

}  // namespace shoal::agent
