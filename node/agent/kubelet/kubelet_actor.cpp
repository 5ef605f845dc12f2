#include "node/agent/kubelet/kubelet_actor.hpp"

#include <filesystem>

#include "actors/api/rest/print.hpp"
#include "actors/cluster/usage/usage.hpp"
#include "actors/controllers/framework/pod_facts.hpp"
#include "node/agent/lifecycle/pod_phase.hpp"
#include "node/agent/lifecycle/runtime_specs.hpp"
#include "node/agent/parts/agent_metrics.hpp"
#include "node/agent/parts/static_pods.hpp"
#include "node/agent/plugins/pod_requests.hpp"
#include "node/agent/resources/machine/machine.hpp"
#include "node/agent/volumes/claims/claimed_volume.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::kubelet {
namespace {

using Page = api::KubeletRequest::Page;

// The timeout is below the 10 s after which Prometheus gives up by default.
constexpr Duration reuse_for = 1s, measure_timeout = 5s;
// Measuring a volume can take long. A request then gets the previous figures.
constexpr Duration reuse_volumes_for = 60s, volumes_wait_max = 1s;
// The figures of a pod whose volume hangs are left out at this age.
constexpr Duration volumes_age_max = 5min;
// For one node. Readers of statistics can fill it until a measurement ends.
constexpr size_t waiting_requests_max = 64;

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
  std::string name, claim, path;
  bool may_hang = false;  // it may be on another disk than the node's own
};

// Host paths and NFS are not measured.
std::map<Uid, std::vector<VolumePlace>> volume_places(const agent::AgentSetup& setup) {
  const objects::View view = setup.view();
  auto drivers = setup.drivers ? setup.drivers->all() : std::map<Uid, plugins::PodRequest>();
  std::map<Uid, std::vector<VolumePlace>> places;
  for (const auto& [pod, uid] : active_pods(setup)) {
    const auto prepared = drivers[uid].answer.prepared;
    for (const core::Volume& volume : pod->spec.volumes) {
      const std::string claim = controllers::claim_of(*pod, volume);
      agent::VolumePlan plan{.name = volume.name, .parent = agent::parent_folder_of(volume)};
      if (prepared && prepared->volumes.contains(volume.name) &&
          !prepared->volumes.at(volume.name).nfs)
        plan.host_path = prepared->volumes.at(volume.name).path;
      else if (!claim.empty() &&
               !plan_claimed_volume(view, *pod, volume, setup.volumes_dir, plan).ok())
        continue;
      if (volume.hostPath || volume.nfs || plan.kind == agent::VolumePlan::Kind::host_path)
        continue;
      places[pod->metadata.uid].push_back(
          {volume.name, claim, volume_path(plan, agent::pod_folder(setup.pods_dir, uid)),
           !plan.host_path.empty()});
    }
  }
  return places;
}

}  // namespace

void KubeletActor::on(const ReadPage& m) {
  if (m.page == Page::health)
    return m.reply.answer(api::Answer{.content_type = "text/plain", .body = "ok"});
  if (!setups_.contains(m.node))
    return m.reply.answer(Status(Code::not_found, "node " + m.node + " does not run here"));
  const agent::AgentSetup& setup = *setups_.at(m.node);
  if (m.page == Page::pods) return m.reply.answer(pods_answer(setup));
  if (m.page == Page::probe_metrics) return m.reply.answer(probes_answer(setup));
  auto& node = nodes_[m.node];
  if (m.page == Page::metrics) return measure_volumes(setup, node, m);
  if (context().now() - node.last.read < reuse_for)
    return m.reply.answer(stats_answer(m.page, node.last));
  if (node.waiting.size() >= waiting_requests_max)
    return m.reply.answer(api::status_answer(
        {Code::too_many_requests, "too many requests wait for this node; try again"}, {}));
  node.waiting.push_back(m);
  if (node.waiting.size() > 1) return;
  node.next = {setup.node, context().wall(), context().now(), setup.facts.cpu.value(),
               setup.facts.memory.value()};
  node.missing_parts = 1;
  if (setup.machine) {
    measure_machine(setup, node);
    measure_networks(setup, node);
    measure_cgroups(setup, node);
  }
  if (m.page == Page::summary) {
    ++node.missing_parts;
    measure_volumes(setup, node, m);
  }
  measure_pods(setup, node);
  finish_part(node);
}

void KubeletActor::measure_machine(const agent::AgentSetup& setup, Measurements& node) {
  node.next.machine = machine_usage();
  ++node.missing_parts;
  const auto reply = reply_as(MachineMeasured{setup.node}, measure_timeout);
  setup.measuring->post([reply, machine = setup.machine] { reply.answer(machine->levels("")); });
}

void KubeletActor::on(const MachineMeasured& m) {
  Measurements& node = nodes_.at(m.node);
  if (m.status.ok()) node.next.levels = m.value;
  finish_part(node);
}

void KubeletActor::measure_networks(const agent::AgentSetup& setup, Measurements& node) {
  node.next.network = parse_network_counters(shim::read_file("/proc/net/dev"));
  ++node.missing_parts;
  const auto reply = reply_as(NetworksMeasured{setup.node}, measure_timeout);
  setup.measuring->post([reply, machine = setup.machine, pods = active_pods(setup)] {
    std::map<Uid, NetworkStats> all;
    for (const auto& [pod, uid] : pods)
      all[pod->metadata.uid] = parse_network_counters(machine->network_counters(uid));
    reply.answer(std::move(all));
  });
}

void KubeletActor::on(const NetworksMeasured& m) {
  Measurements& node = nodes_.at(m.node);
  if (m.status.ok()) node.next.pod_networks = m.value;
  finish_part(node);
}

void KubeletActor::measure_cgroups(const agent::AgentSetup& setup, Measurements& node) {
  ++node.missing_parts;
  const auto reply = reply_as(CgroupsMeasured{setup.node}, measure_timeout);
  setup.measuring->post([reply, machine = setup.machine, pods = active_pods(setup)] {
    std::map<Uid, std::vector<CgroupCounters>> all;
    for (const auto& [pod, uid] : pods)
      for (const std::string& cgroup : machine->container_cgroups(uid))
        all[pod->metadata.uid].push_back(read_cgroup(machine->layout, cgroup));
    reply.answer(std::move(all));
  });
}

void KubeletActor::on(const CgroupsMeasured& m) {
  Measurements& node = nodes_.at(m.node);
  if (m.status.ok()) node.next.cgroups = m.value;
  finish_part(node);
}

void KubeletActor::measure_volumes(const agent::AgentSetup& setup, Measurements& node,
                                   const ReadPage& request) {
  const MonoTime now = context().now();
  if (!setup.machine || (node.volumes_begun && now - *node.volumes_begun < reuse_volumes_for))
    return continue_with_volumes(node, request);
  end_wait_for_volumes(node);
  node.volumes_begun = now;
  const auto places = volume_places(setup);
  const WallTime time = context().wall();
  std::erase_if(node.volumes, [&](const auto& each) {
    const auto& [pod, volumes] = each;
    return !places.contains(pod) || volumes.empty() || time - volumes[0].time > volumes_age_max;
  });
  for (const auto& of_pod : places) {
    const auto& [pod, volumes] = of_pod;
    if (!node.measuring.insert(pod).second) continue;
    // The other pods share one thread, so that a measurement causes no burst of them.
    const bool may_hang = std::ranges::any_of(volumes, &VolumePlace::may_hang);
    setup.volume_calls->post(
        may_hang ? pod : "", pod, [self = incarnation(), node_name = setup.node, of_pod, time] {
          std::vector<VolumeStats> all;
          for (const VolumePlace& place : of_pod.second)
            if (const auto usage = agent::measure_volume(place.path))
              all.push_back({place.name, place.claim, time, *usage});
          self.send(VolumesMeasured{node_name, {{of_pod.first, std::move(all)}}});
        });
  }
  if (node.measuring.empty()) return continue_with_volumes(node, request);
  node.waiting_for_volumes = request;
  send_later(volumes_wait_max, VolumesOverdue{setup.node});
}

void KubeletActor::on(const VolumesMeasured& m) {
  Measurements& node = nodes_.at(m.node);
  for (const auto& [pod, volumes] : m.volumes) {
    node.volumes[pod] = volumes;
    node.measuring.erase(pod);
  }
  if (node.measuring.empty()) end_wait_for_volumes(node);
}

void KubeletActor::end_wait_for_volumes(Measurements& node) {
  const auto request = std::exchange(node.waiting_for_volumes, std::nullopt);
  if (request) continue_with_volumes(node, *request);
}

// For the summary, the volumes are only one part of the measurement.
void KubeletActor::continue_with_volumes(Measurements& node, const ReadPage& request) {
  if (request.page == Page::summary) return finish_part(node);
  request.reply.answer(
      metrics_answer(metrics_->render() + pod_metrics(*setups_.at(request.node), node.volumes)));
}

void KubeletActor::measure_pods(const agent::AgentSetup& setup, Measurements& node) {
  for (const auto& [pod, uid] : active_pods(setup)) {
    ++node.missing_parts;
    const auto reply = reply_as(PodMeasured{setup.node, pod.value}, measure_timeout);
    ask(setup.runtime.ref, runtime::ReadStats{uid, reply});
  }
}

void KubeletActor::on(const PodMeasured& m) {
  Measurements& node = nodes_.at(m.node);
  if (m.status.ok())
    node.next.add(*m.pod, m.value);
  else if (m.status.code() != Code::not_found)
    node.next.incomplete = true;
  finish_part(node);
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
