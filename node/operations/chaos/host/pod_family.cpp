// The family of pods, with KillPod and FreezePod. All its faults find the pod by its cgroup, so
// they work with every runtime, and also while the runtime does not answer.

#include <fmt/format.h>
#include <signal.h>

#include "node/agent/lifecycle/qos.hpp"
#include "node/operations/chaos/host/cgroup_members.hpp"
#include "node/operations/chaos/host/host_families.hpp"
#include "node/operations/chaos/host/injections.hpp"
#include "node/operations/chaos/host/pod_faults.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/subfolders.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/pod.hpp"
#include "storage/objects/view.hpp"

namespace shoal::chaos {
namespace {

std::string counted_processes(int64_t count) {
  return fmt::format("{} process{}", count, count == 1 ? "" : "es");
}

// The process runtime names a cgroup "NAME.ATTEMPT". containerd uses the id of the container, with
// a prefix and a suffix for systemd.
bool is_cgroup_of(const std::string& name, const core::Container& container, const core::Pod& pod) {
  for (const auto* statuses : {&pod.status.containerStatuses, &pod.status.initContainerStatuses})
    for (const auto& status : *statuses) {
      const std::string id = status.containerID.substr(status.containerID.rfind('/') + 1);
      if (status.name == container.name && !id.empty() && name.find(id) != std::string::npos)
        return true;
    }
  return name.starts_with(container.name + ".");
}

// An empty `wanted` stands for all containers.
void find_containers(RunningPod& pod, const std::string& hierarchy, const std::string& wanted) {
  const auto names = shim::subfolders(hierarchy + pod.cgroup);
  for (const auto* containers : {&pod.object.spec.containers, &pod.object.spec.initContainers})
    for (const core::Container& container : *containers) {
      if (!wanted.empty() && wanted != container.name) continue;
      for (const auto& name : names) {
        if (!is_cgroup_of(name, container, pod.object)) continue;
        const std::string cgroup = pod.cgroup + "/" + name;
        const auto members = cgroup_members(hierarchy + cgroup);
        if (!members.empty()) pod.containers.push_back({&container, cgroup, members.front()});
      }
    }
}

const std::string& affected_cgroup(const ActiveFault& fault, const RunningPod& pod) {
  return fault.spec.container.empty() ? pod.cgroup : pod.containers.front().cgroup;
}

// The memo contains the folder of the affected cgroup, and its oldest process.
class KillPod final : public PodFault {
 public:
  explicit KillPod(std::string hierarchy) : hierarchy_(std::move(hierarchy)) {}

  Status prepare(ActiveFault& fault, const RunningPod& pod) override {
    const auto oldest =
        fault.spec.container.empty() ? pod.processes.front() : pod.containers.front().oldest;
    fault.memo = hierarchy_ + affected_cgroup(fault, pod) + "\n" + to_memo(oldest);
    return {};
  }
  Status begin(ActiveFault& fault) override {
    // Parents get their signal first, so that they cannot react to the end of their children.
    const auto members = cgroup_members(memo_line(fault, 0));
    bool killed = false;
    for (const auto& process : members) killed |= guard::send_signal(process, SIGKILL);
    if (!killed) return refuse_pod(fault, "has no processes any more");
    fault.evidence.counters["killedProcesses"] = std::ssize(members);
    return {};
  }
  void observe(ActiveFault& fault) override {
    Evidence& evidence = fault.evidence;
    if (guard::state_of(process_in_memo(memo_line(fault, 1)))) return;
    const auto killed = evidence.counters.find("killedProcesses");
    evidence.completed = true;
    evidence.effective = killed != evidence.counters.end();
    if (evidence.effective) evidence.summary = "killed " + counted_processes(killed->second);
  }
  Status end(ActiveFault& fault) override {
    observe(fault);
    return {};
  }
  Status adopt(ActiveFault&) override { return {}; }

 private:
  const std::string hierarchy_;
};

// The memo is the folder of the affected cgroup.
class FreezePod final : public PodFault {
 public:
  explicit FreezePod(std::string hierarchy) : hierarchy_(std::move(hierarchy)) {}

  Status prepare(ActiveFault& fault, const RunningPod& pod) override {
    if (hierarchy_.empty())
      return refuse_pod(fault, "cannot be frozen, because its machine has no freezer cgroup");
    fault.memo = hierarchy_ + affected_cgroup(fault, pod);
    SHOAL_ASSIGN(const auto injection, injection_for(fault, fault.memo));
    return check_injection(injection);
  }
  Status begin(ActiveFault& fault) override {
    SHOAL_ASSIGN(const auto injection, injection_for(fault, fault.memo));
    fault.evidence.counters["frozenProcesses"] = std::ssize(cgroup_members(fault.memo));
    return start_injection(injection).status();
  }
  void observe(ActiveFault& fault) override {
    InjectionEntry* entry = find_injection(fault);
    if (entry && entry->active) entry->observe();
    if (!entry || !entry->seen_frozen) return;
    Evidence& evidence = fault.evidence;
    int64_t& count = evidence.counters["frozenProcesses"];
    if (count == 0) count = std::ssize(cgroup_members(fault.memo));
    const int64_t millis = evidence.counters["frozenMillis"] = millis_in_effect(*entry);
    evidence.summary = fmt::format("froze {} for {} ms", counted_processes(count), millis);
    evidence.effective = count > 0;
  }
  Status end(ActiveFault& fault) override {
    const Status undone = undo_injection(fault);
    observe(fault);
    return undone;
  }
  Status adopt(ActiveFault& fault) override {
    return find_injection(fault) || system_clock().mono() >= fault.ends ? Status() : begin(fault);
  }

 private:
  const std::string hierarchy_;
};

class PodFamily final : public Family {
 public:
  explicit PodFamily(HostSetup setup) : setup_(std::move(setup)) {}

  Status prepare(ActiveFault& fault) override;
  Status begin(ActiveFault& fault) override { return of(fault).begin(fault); }
  void observe(ActiveFault& fault) override { of(fault).observe(fault); }
  Status end(ActiveFault& fault) override { return of(fault).end(fault); }
  Status adopt(ActiveFault& fault) override { return of(fault).adopt(fault); }

 private:
  PodFault& of(const ActiveFault& fault) {
    const std::string& type = fault.spec.type;
    if (type == "KillPod") return kill_;
    if (type == "FreezePod") return freeze_;
    if (!fault.spec.volume.empty()) return *volume_;
    if (type == "DelayPodNetwork" || fault.spec.remote) return *link_;
    return type.starts_with("Stress") ? *stress_ : *network_;
  }

  const HostSetup setup_;
  const shim::CgroupLayout layout_ = shim::host_cgroups();
  KillPod kill_{layout_.pids};
  FreezePod freeze_{layout_.freezer};
  const std::unique_ptr<PodFault> network_ = make_pod_network_fault(layout_);
  const std::unique_ptr<PodFault> link_ = make_pod_link_fault();
  const std::unique_ptr<PodFault> volume_ = make_pod_volume_fault(layout_);
  const std::unique_ptr<PodFault> stress_ = make_pod_stress_fault(layout_);
};

Status PodFamily::prepare(ActiveFault& fault) {
  if (!setup_.real_pods)
    return refuse_pod(fault,
                      "is simulated, so it has no processes and no network; use a node with "
                      "--runtime process or cri");
  const live::FaultPod& wanted = *fault.spec.pod;
  const auto pod = setup_.view().get<core::Pod>(wanted.namespace_, wanted.name);
  if (!pod || pod->metadata.uid != wanted.uid) return refuse_pod(fault, "no longer exists");
  if (pod->spec.nodeName != fault.spec.node)
    return refuse_pod(fault, "is not a real pod of node " + fault.spec.node);
  if (setup_.pods_cgroup.empty() || layout_.pids.empty())
    return refuse_pod(fault, "has no cgroup; shoald needs root and the pids cgroup for this fault");
  const std::string cgroup = cgroup_folder(
      setup_.cgroup_driver, shim::pod_cgroup(agent::cgroup_parent_of(*pod, setup_.pods_cgroup),
                                             setup_.runtime_uid(wanted.uid)));
  RunningPod running{*pod, cgroup, cgroup_members(layout_.pids + cgroup)};
  if (running.processes.empty()) return refuse_pod(fault, "has no running container");
  find_containers(running, layout_.pids, fault.spec.container);
  if (!fault.spec.container.empty() && running.containers.empty())
    return refuse_pod(fault, "has no running container " + fault.spec.container);
  return of(fault).prepare(fault, running);
}

}  // namespace

std::string memo_line(const ActiveFault& fault, size_t number) {
  const auto lines = split_at(fault.memo, '\n');
  return number < lines.size() ? std::string(lines[number]) : "";
}

Status refuse_pod(const ActiveFault& fault, const std::string& why) {
  return refuse_field("spec.pod", fmt::format("pod {}/{} {}", fault.spec.pod->namespace_,
                                              fault.spec.pod->name, why));
}

std::unique_ptr<Family> make_pod_family(HostSetup setup) {
  return std::make_unique<PodFamily>(std::move(setup));
}

}  // namespace shoal::chaos
