#include "node/agent/kubelet/kubelet_actor.hpp"

#include <filesystem>

#include "actors/api/rest/print.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "node/agent/agent.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/volumes/claims/claimed_volume.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/metrics/metrics.hpp"

namespace shoal::kubelet {
namespace {

using Page = api::KubeletRequest::Page;

// The timeout is below the 10 s after which Prometheus gives up by default.
constexpr Duration reuse_for = 1s, measure_timeout = 5s;
// Measuring a volume can take long. A request then gets the previous figures.
constexpr Duration reuse_volumes_for = 60s, volumes_wait_max = 1s;
constexpr size_t waiting_requests_max = 64;  // for one node

api::Answer metrics_answer(std::string text) {
  return {.content_type = std::string(metrics::content_type), .body = std::move(text)};
}

api::Answer stats_answer(Page page, const NodeStats& stats) {
  if (page == Page::summary) return {.body = print_summary(stats)};
  return metrics_answer(page == Page::resource_metrics ? print_resource_metrics(stats)
                                                       : print_cadvisor_metrics(stats));
}

api::Answer pods_answer(const agent::AgentSetup& node) {
  const auto& kind = objects::View::kind_of<core::Pod>();
  std::vector<objects::BoxPtr> pods;
  node.view().each_by_index(kind, "node", node.node, [&](const objects::BoxPtr& pod) {
    if (pod) pods.push_back(pod);
    return true;
  });
  return {.body = api::print_list(kind, pods, {}, {})};
}

std::optional<Usage> machine_usage() {
  constexpr std::string_view boot_label = "\nbtime ";
  const std::string stat = shim::read_file("/proc/stat");
  const auto counters = usage::machine_counters(stat, shim::read_file("/proc/meminfo"));
  const size_t boot = stat.find(boot_label);
  if (!counters || boot == stat.npos) return std::nullopt;
  return Usage{std::atoll(&stat[boot + boot_label.size()]), int64_t(counters->cpu_ns), 0,
               int64_t(counters->memory_bytes)};
}

struct NodePod {
  objects::Typed<core::Pod> object;
  Uid runtime_uid;
};

std::vector<NodePod> active_pods(const agent::AgentSetup& setup) {
  std::vector<NodePod> pods;
  for (const auto& pod : setup.view().by_index<core::Pod>("node", setup.node)) {
    if (!pod || agent::is_terminal(pod->status.phase)) continue;
    const Uid& uid = pod->metadata.uid;
    pods.push_back({pod, setup.static_pods ? setup.static_pods->runtime_uid(uid) : uid});
  }
  return pods;
}

std::string pod_metrics(const agent::AgentSetup& setup, const VolumesOfPods& volumes) {
  const auto active = active_pods(setup);
  std::vector<const core::Pod*> pods;
  for (const NodePod& pod : active) pods.push_back(&*pod.object);
  return print_pod_metrics(setup.node, pods, volumes);
}

api::Answer probes_answer(const agent::AgentSetup& setup) {
  if (!setup.metrics) return metrics_answer({});
  const auto pods = active_pods(setup);
  std::vector<ProbeCount> probes;
  for (const auto& [pod, uid] : pods)
    for (const auto& [probe, count] : setup.metrics->probes_of(uid))
      probes.push_back({&*pod, probe.container, probe.type, probe.success, count});
  return metrics_answer(print_probe_metrics(probes));
}

CgroupCounters read_cgroup(const shim::CgroupLayout& layout, const std::string& cgroup) {
  const bool v2 = layout.version == shim::CgroupVersion::v2;
  // With cgroup v1, each controller has its own folder, and its files begin with its name.
  const std::string hierarchies = layout.pids.substr(0, layout.pids.rfind('/') + 1);
  CgroupCounters counters = parse_cgroup_counters(v2, [&](const std::string& file) {
    const std::string root = v2 ? layout.pids : hierarchies + file.substr(0, file.find('.'));
    return shim::read_file(root + cgroup + "/" + file);
  });
  counters.cgroup = cgroup;
  for (const auto& [number, disk] : std::exchange(counters.disks, {})) {
    std::error_code unknown;
    const auto device = std::filesystem::read_symlink("/sys/dev/block/" + number, unknown);
    counters.disks[unknown ? number : "/dev/" + device.filename().string()] = disk;
  }
  return counters;
}

struct VolumePlace {
  Uid pod;
  std::string name, claim, path;
};

// As with the kubelet, host paths are not measured.
std::vector<VolumePlace> volume_places(const agent::AgentSetup& setup) {
  const objects::View view = setup.view();
  auto drivers = setup.drivers ? setup.drivers->all() : std::map<Uid, plugins::PodRequest>();
  std::vector<VolumePlace> places;
  for (const auto& [pod, uid] : active_pods(setup)) {
    const auto prepared = drivers[uid].answer.prepared;
    for (const core::Volume& volume : pod->spec.volumes) {
      const std::string claim = controllers::claim_of(*pod, volume);
      agent::VolumePlan plan{.name = volume.name, .parent = agent::parent_folder_of(volume)};
      if (prepared && prepared->volumes.contains(volume.name))
        plan.host_path = prepared->volumes.at(volume.name).path;
      else if (!claim.empty() &&
               !plan_claimed_volume(view, *pod, volume, setup.volumes_dir, plan).ok())
        continue;
      if (volume.hostPath || plan.kind == agent::VolumePlan::Kind::host_path) continue;
      places.push_back({pod->metadata.uid, volume.name, claim,
                        volume_path(plan, agent::pod_folder(setup.pods_dir, uid))});
    }
  }
  return places;
}

}  // namespace

void KubeletActor::on(const ReadPage& m) {
  if (m.page == Page::health)
    return m.reply.answer(api::Answer{.content_type = "text/plain", .body = "ok"});
  if (m.page == Page::pods) return m.reply.answer(pods_answer(*m.node));
  if (m.page == Page::probe_metrics) return m.reply.answer(probes_answer(*m.node));
  auto& node = nodes_[m.node->node];
  if (m.page == Page::metrics)
    return measure_volumes(*m.node, node, [m, &node] {
      m.reply.answer(metrics_answer(m.metrics->render() + pod_metrics(*m.node, node.volumes)));
    });
  if (context().now() - node.last.read < reuse_for)
    return m.reply.answer(stats_answer(m.page, node.last));
  if (node.waiting.size() >= waiting_requests_max)
    return m.reply.answer(api::status_answer(
        {Code::too_many_requests, "too many requests wait for this node; try again"}, {}));
  node.waiting.push_back(m);
  if (node.waiting.size() > 1) return;
  node.next = {m.node->node, context().wall(), context().now(), m.node->facts.cpu.value(),
               m.node->facts.memory.value()};
  node.missing_parts = 1;
  if (m.node->machine) {
    measure_machine(*m.node, node);
    measure_networks(*m.node, node);
    measure_cgroups(*m.node, node);
  }
  if (m.page == Page::summary) {
    ++node.missing_parts;
    measure_volumes(*m.node, node, [this, &node] { finish_part(node); });
  }
  measure_pods(*m.node, node);
  finish_part(node);
}

void KubeletActor::measure_machine(const agent::AgentSetup& setup, Measurements& node) {
  node.next.machine = machine_usage();
  ++node.missing_parts;
  const auto reply =
      reply_here<agent::Levels>(measure_timeout, [this, &node](Result<agent::Levels> levels) {
        if (levels.ok()) node.next.levels = std::move(*levels);
        finish_part(node);
      });
  setup.measuring->post([reply, machine = setup.machine] { reply.answer(machine->levels("")); });
}

void KubeletActor::measure_networks(const agent::AgentSetup& setup, Measurements& node) {
  using Networks = std::map<Uid, NetworkStats>;
  node.next.network = parse_network_counters(shim::read_file("/proc/net/dev"));
  ++node.missing_parts;
  const auto reply = reply_here<Networks>(measure_timeout, [this, &node](Result<Networks> all) {
    if (all.ok()) node.next.pod_networks = std::move(*all);
    finish_part(node);
  });
  setup.measuring->post([reply, machine = setup.machine, pods = active_pods(setup)] {
    Networks all;
    for (const auto& [pod, uid] : pods)
      all[pod->metadata.uid] = parse_network_counters(machine->network_counters(uid));
    reply.answer(std::move(all));
  });
}

void KubeletActor::measure_cgroups(const agent::AgentSetup& setup, Measurements& node) {
  using Cgroups = decltype(NodeStats::cgroups);
  ++node.missing_parts;
  const auto reply = reply_here<Cgroups>(measure_timeout, [this, &node](Result<Cgroups> all) {
    if (all.ok()) node.next.cgroups = std::move(*all);
    finish_part(node);
  });
  setup.measuring->post([reply, machine = setup.machine, pods = active_pods(setup)] {
    Cgroups all;
    for (const auto& [pod, uid] : pods)
      for (const std::string& cgroup : machine->container_cgroups(uid))
        all[pod->metadata.uid].push_back(read_cgroup(machine->layout, cgroup));
    reply.answer(std::move(all));
  });
}

void KubeletActor::measure_volumes(const agent::AgentSetup& setup, Measurements& node,
                                   const std::function<void()>& then) {
  const bool fresh = node.volumes_read && context().now() - *node.volumes_read < reuse_volumes_for;
  if (!setup.machine || fresh || std::exchange(node.measuring_volumes, true)) return then();
  const auto in_time = reply_here<Done>(volumes_wait_max, [then](const Result<Done>&) { then(); });
  const auto store = [this, &node, in_time](const VolumesOfPods& all) {
    node.volumes = all;
    node.volumes_read = context().now();
    node.measuring_volumes = false;
    in_time.answer(Done{});
  };
  setup.measuring_volumes->post(
      [store, back = context().reentry(), places = volume_places(setup), time = context().wall()] {
        VolumesOfPods all;
        for (const auto& [pod, name, claim, path] : places)
          if (const auto usage = agent::measure_volume(path))
            all[pod].push_back({name, claim, time, *usage});
        back.post([store, all] { store(all); }, "volumes");
      });
}

void KubeletActor::measure_pods(const agent::AgentSetup& setup, Measurements& node) {
  using Stats = std::vector<runtime::ContainerStats>;
  for (const auto& [pod, uid] : active_pods(setup)) {
    ++node.missing_parts;
    const auto reply =
        reply_here<Stats>(measure_timeout, [this, &node, pod = pod](Result<Stats> stats) {
          if (stats.ok())
            node.next.add(*pod, *stats);
          else if (stats.status().code() != Code::not_found)
            node.next.incomplete = true;
          finish_part(node);
        });
    ask(setup.runtime.ref, runtime::ReadStats{uid, reply});
  }
}

void KubeletActor::finish_part(Measurements& node) {
  if (--node.missing_parts > 0) return;
  node.next.set_rates(node.last);
  node.next.volumes = node.volumes;
  node.last = std::exchange(node.next, {});
  for (const auto& each : std::exchange(node.waiting, {}))
    each.reply.answer(stats_answer(each.page, node.last));
}

}  // namespace shoal::kubelet
