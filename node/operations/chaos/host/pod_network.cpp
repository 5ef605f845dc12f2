// CutPodNetwork and FailDNS. Their tables are in the network namespace of the pod, so they never
// affect a later pod with the same address. The memo contains the folder of the pod's cgroup, and
// the name of the namespace: "net:[INODE]".

#include <fcntl.h>
#include <fmt/format.h>

#include <filesystem>

#include "node/base/folder_entries.hpp"
#include "node/network/kernel/scripts.hpp"
#include "node/operations/chaos/host/cgroup_members.hpp"
#include "node/operations/chaos/host/packet_filter.hpp"
#include "node/operations/chaos/host/pod_faults.hpp"
#include "node/operations/chaos/host/rules/packet_rules.hpp"
#include "node/runtime/shim/host/subfolders.hpp"
#include "schema/base/fd.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::chaos {
namespace {

std::string link_target(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::read_symlink(path, ignored);
}

std::string network_file(pid_t pid) {
  return fmt::format("/proc/{}/ns/net", pid);
}

// Opens a link below /proc if it leads to this namespace.
Fd open_if_named(const std::string& path, const std::string& name) {
  if (link_target(path) != name) return {};
  Fd fd(open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  if (link_target(descriptor_path(fd.get())) != name) fd.reset();
  return fd;
}

Fd open_through_members(const ActiveFault& fault) {
  for (const auto& process : cgroup_members(memo_line(fault, 0)))
    if (auto fd = open_if_named(network_file(process.pid), memo_line(fault, 1))) return fd;
  return {};
}

// While no container runs, only the shim of the process runtime has the namespace open.
Fd open_through_shims(const ActiveFault& fault) {
  for (const auto& pid : shim::subfolders("/proc")) {
    if (shim::read_file("/proc/" + pid + "/comm") != "shoal-shim\n") continue;
    for (const auto& link : node::entries_of("/proc/" + pid + "/fd"))
      if (auto fd = open_if_named(link, memo_line(fault, 1))) return fd;
  }
  return {};
}

class PodNetwork final : public PodFault {
 public:
  explicit PodNetwork(std::string hierarchy) : hierarchy_(std::move(hierarchy)) {}

  Status prepare(ActiveFault& fault, const RunningPod& pod) override {
    const std::string node = link_target("/proc/self/ns/net");
    for (const auto& process : pod.processes) {
      const std::string name = link_target(network_file(process.pid));
      if (pod.object.spec.hostNetwork || name.empty() || name == node || !guard::state_of(process))
        continue;
      fault.memo = hierarchy_ + pod.cgroup + "\n" + name;
      if (network::can_run_nft()) return {};
      return refuse_field("spec.type", "this fault needs nft; install nftables on the node");
    }
    return refuse_pod(fault,
                      "uses the network of its node (hostNetwork), so the fault would affect the "
                      "whole machine; use CutLink instead");
  }

  Status begin(ActiveFault& fault) override {
    Fd network = open_through_members(fault);
    if (!network) return refuse_pod(fault, "has no running container");
    return filters_.try_emplace(fault.id, std::move(network))
        .first->second.install(
            fault, [&](Duration left) { return pod_script(fault.id, fault.spec, left); });
  }

  void observe(ActiveFault& fault) override {
    if (const auto found = filters_.find(fault.id); found != filters_.end())
      found->second.observe(fault);
  }

  Status end(ActiveFault& fault) override {
    if (const auto found = filters_.find(fault.id); found != filters_.end())
      SHOAL_TRY(found->second.remove(fault));
    filters_.erase(fault.id);
    return {};
  }

  // The kernel reuses inode numbers, so a namespace of a shim is only searched for the table.
  Status adopt(ActiveFault& fault) override {
    if (open_through_members(fault)) return begin(fault);
    if (auto network = open_through_shims(fault))
      filters_.try_emplace(fault.id, std::move(network));
    else
      fault.evidence.completed = true;  // the sandbox is gone, and the table with it
    return {};
  }

 private:
  const std::string hierarchy_;
  std::map<uint64_t, PacketFilter> filters_;
};

}  // namespace

std::unique_ptr<PodFault> make_pod_network_fault(shim::CgroupLayout layout) {
  return std::make_unique<PodNetwork>(layout.pids);
}

}  // namespace shoal::chaos
