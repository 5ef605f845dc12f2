// Prints the pages below /metrics. Names and labels are those of the kubelet and of cAdvisor.

#include <fmt/format.h>

#include <set>

#include "node/agent/kubelet/node_stats.hpp"
#include "schema/base/metrics/metrics.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::kubelet {
namespace {

// Prometheus' text format. Unlike metrics::Registry, it prints the time of each sample, which
// metrics-server requires, and a series disappears with its pod.
class MetricsPage {
 public:
  using Labels = std::map<std::string_view, std::string_view>;
  MetricsPage() = default;  // without times
  explicit MetricsPage(WallTime time) : time_(fmt::format(" {}", to_unix_ns(time) / 1'000'000)) {}

  void add(const std::string& name, std::string_view help, const Labels& labels, auto value) {
    std::string& family = families_[name];
    if (family.empty())
      family = fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name, help,
                           name.ends_with("_total") ? "counter" : "gauge");
    family += fmt::format("{}{} {}{}\n", name, print_labels(labels), value, time_);
  }

  void add_usage(const std::string& of, const Labels& labels, const Usage& used) {
    add(of + "_cpu_usage_seconds_total", "CPU time since the start", labels,
        double(used.cpu_ns) / 1e9);
    add(of + "_memory_working_set_bytes", "Memory in use", labels, used.memory_bytes);
    if (of == "container")
      add("container_start_time_seconds", "Unix time of the start", labels, used.started_s);
  }

  std::string text() const {
    std::string all;
    for (const auto& [name, family] : families_) all += family;
    return all;
  }

 private:
  static std::string print_labels(const Labels& labels) {
    std::string out;
    for (const auto& [name, value] : labels) {
      out += fmt::format("{}{}=\"", out.empty() ? '{' : ',', name);
      metrics::append_escaped(value, true, out);
      out += '"';
    }
    return out.empty() ? out : out + "}";
  }

  const std::string time_;
  std::map<std::string, std::string> families_;
};

constexpr std::string_view scrape_error_help = "1 if some pods could not be measured";

void add_interfaces(MetricsPage& page, MetricsPage::Labels labels, const NetworkStats& all) {
  for (const InterfaceStats& each : all) {
    labels["interface"] = each.name;
    const auto add = [&](const std::string& what, const std::string& help, int64_t received,
                         int64_t sent) {
      page.add("container_network_receive_" + what + "_total", help + " received", labels,
               received);
      page.add("container_network_transmit_" + what + "_total", help + " sent", labels, sent);
    };
    add("bytes", "Bytes", each.received_bytes, each.sent_bytes);
    add("packets", "Packets", each.received_packets, each.sent_packets);
    add("packets_dropped", "Packets dropped while being", each.receive_drops, each.send_drops);
    add("errors", "Packets with errors while being", each.receive_errors, each.send_errors);
  }
}

// containerd names a cgroup after the id of its container, and the process runtime NAME.ATTEMPT.
const CgroupCounters* find_cgroup(const NodeStats& node, const Uid& pod,
                                  const std::string& container, const std::string& id) {
  if (!node.cgroups.contains(pod)) return nullptr;
  for (const CgroupCounters& each : node.cgroups.at(pod)) {
    const std::string name = each.cgroup.substr(each.cgroup.rfind('/') + 1);
    if (id.empty() ? name.starts_with(container + ".") && each.threads > 0
                   : name.find(id) != name.npos)
      return &each;
  }
  return nullptr;
}

void add_cgroup(MetricsPage& page, MetricsPage::Labels labels, const CgroupCounters& of) {
  const auto add = [&](const std::string& name, std::string_view help, auto value) {
    page.add("container_" + name, help, labels, value);
  };
  add("memory_usage_bytes", "Memory, with all of the page cache", of.used_bytes);
  add("memory_rss", "Anonymous memory in bytes", of.rss_bytes);
  add("memory_cache", "Page cache in bytes", of.cache_bytes);
  add("memory_swap", "Swap space in bytes", of.swap_bytes);
  add("oom_events_total", "Processes killed for lack of memory", of.oom_kills);
  add("threads", "Processes and threads", of.threads);
  if (of.periods > 0) {
    add("cpu_cfs_periods_total", "Periods of the CPU limit", of.periods);
    add("cpu_cfs_throttled_periods_total", "Periods that reached the limit", of.throttled_periods);
    add("cpu_cfs_throttled_seconds_total", "Time spent throttled", double(of.throttled_ns) / 1e9);
  }
  for (const auto& [device, disk] : of.disks) {
    labels["device"] = device;
    add("fs_reads_total", "Reads from a disk", disk.reads);
    add("fs_writes_total", "Writes to a disk", disk.writes);
    add("fs_reads_bytes_total", "Bytes read from a disk", disk.read_bytes);
    add("fs_writes_bytes_total", "Bytes written to a disk", disk.written_bytes);
  }
}

void add_claim(MetricsPage& page, const std::string& namespace_, const VolumeStats& volume) {
  const auto add = [&](const std::string& name, std::string_view help, int64_t value) {
    page.add("kubelet_volume_stats_" + name, help,
             {{"namespace", namespace_}, {"persistentvolumeclaim", volume.claim}}, value);
  };
  add("capacity_bytes", "Size of the volume's file system", volume.usage.bytes.capacity);
  add("available_bytes", "Free space of the volume's file system", volume.usage.bytes.available);
  add("used_bytes", "Size of the volume's files", volume.usage.used.bytes);
  add("inodes", "Inodes of the volume's file system", volume.usage.inodes.capacity);
  add("inodes_free", "Free inodes of the volume's file system", volume.usage.inodes.available);
  add("inodes_used", "Inodes of the volume's files", volume.usage.used.inodes);
}

}  // namespace

std::string print_resource_metrics(const NodeStats& node) {
  MetricsPage page(node.time);
  page.add("resource_scrape_error", scrape_error_help, {}, int(node.incomplete));
  page.add_usage("node", {}, usage_of(node));
  for (const auto& [uid, pod] : node.pods) {
    MetricsPage::Labels labels{{"namespace", pod.namespace_}, {"pod", pod.name}};
    page.add_usage("pod", labels, usage_of(pod));
    for (const auto& [name, each] : pod.containers) {
      labels["container"] = name;
      page.add_usage("container", labels, each);
    }
  }
  return page.text();
}

std::string print_cadvisor_metrics(const NodeStats& node) {
  MetricsPage page(node.time);
  page.add("container_scrape_error", scrape_error_help, {}, int(node.incomplete));
  page.add("machine_cpu_cores", "Logical processors", {}, node.cores);
  page.add("machine_memory_bytes", "Installed memory", {}, node.memory_capacity_bytes);
  if (node.machine) page.add_usage("container", {{"id", "/"}}, *node.machine);
  add_interfaces(page, {{"id", "/"}}, node.network);
  for (const auto& [uid, pod] : node.pods) {
    if (!pod.host_network && node.pod_networks.contains(uid))
      add_interfaces(page, {{"namespace", pod.namespace_}, {"pod", pod.name}},
                     node.pod_networks.at(uid));
    for (const auto& [name, each] : pod.containers) {
      MetricsPage::Labels labels{{"container", name},
                                 {"image", each.image},
                                 {"name", each.id},
                                 {"namespace", pod.namespace_},
                                 {"pod", pod.name}};
      const CgroupCounters* cgroup = find_cgroup(node, uid, name, each.id);
      if (cgroup) labels["id"] = cgroup->cgroup;
      if (cgroup) add_cgroup(page, labels, *cgroup);
      page.add("container_last_seen", "Unix time of this measurement", labels,
               unix_seconds(node.time));
      page.add_usage("container", labels, each);
      if (each.layer_inodes > 0)
        page.add("container_fs_usage_bytes", "Size of the writable layer", labels,
                 each.layer_bytes);
    }
  }
  return page.text();
}

std::string print_pod_metrics(const std::string& node, const std::vector<const core::Pod*>& pods,
                              const VolumesOfPods& volumes) {
  MetricsPage page;
  int64_t started_pods = 0, running = 0, exited = 0, wanted_volumes = 0, ready_volumes = 0;
  std::set<std::pair<std::string, std::string>> claims;  // pods can share one
  for (const core::Pod* pod : pods) {
    const int64_t before = running + exited;
    for (const auto* list : {&pod->status.initContainerStatuses, &pod->status.containerStatuses})
      for (const auto& each : *list) {
        running += bool(each.state.running);
        exited += each.state.terminated || (each.state.waiting && each.lastState.terminated);
      }
    const bool started = running + exited > before;
    started_pods += started;
    wanted_volumes += std::ssize(pod->spec.volumes);
    if (started) ready_volumes += std::ssize(pod->spec.volumes);
    if (!volumes.contains(pod->metadata.uid)) continue;
    for (const VolumeStats& volume : volumes.at(pod->metadata.uid))
      if (!volume.claim.empty() && claims.emplace(pod->metadata.namespace_, volume.claim).second)
        add_claim(page, pod->metadata.namespace_, volume);
  }
  page.add("kubelet_node_name", "1, labelled with the name of the node", {{"node", node}}, 1);
  page.add("kubelet_running_pods", "Pods that have started and not ended", {}, started_pods);
  for (const auto& [state, count] : {std::pair("running", running), {"exited", exited}})
    page.add("kubelet_running_containers", "Containers of these pods", {{"container_state", state}},
             count);
  for (const auto& [state, count] : {std::pair("desired_state_of_world", wanted_volumes),
                                     {"actual_state_of_world", ready_volumes}})
    page.add("volume_manager_total_volumes", "Volumes of all pods, and of those that have started",
             {{"state", state}}, count);
  return page.text();
}

std::string print_probe_metrics(const std::vector<ProbeCount>& probes) {
  MetricsPage page;
  for (const ProbeCount& each : probes)
    page.add("prober_probe_total", "Probes of containers",
             {{"container", each.container},
              {"namespace", each.pod->metadata.namespace_},
              {"pod", each.pod->metadata.name},
              {"pod_uid", each.pod->metadata.uid},
              {"probe_type", each.type},
              {"result", each.success ? "successful" : "failed"}},
             each.count);
  return page.text();
}

}  // namespace shoal::kubelet
