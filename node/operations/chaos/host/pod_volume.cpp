// SlowVolume, FillVolume and FailVolume, which shoal-volume-fault injects. The first line of the
// memo identifies its process, and the others are its last arguments.

#include <fmt/format.h>
#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/network/kernel/scripts.hpp"
#include "node/operations/chaos/host/container_path.hpp"
#include "node/operations/chaos/host/injections.hpp"
#include "node/operations/chaos/host/pod_faults.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "node/runtime/shim/host/files.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t mounts_bytes_max = 3000;  // they must fit into the memo
constexpr int tracer_exit_ms_max = 1000;

std::string tracer_program() {
  return runtime::beside_own_executable("shoal-volume-fault");
}

// Returns two lines for each mount: its path in a container, and the identity of its root.
std::string mounts_of_volume(const RunningPod& pod, const std::string& volume) {
  std::string lines;
  for (const RunningContainer& container : pod.containers)
    for (const auto& mount : container.object->volumeMounts) {
      if (mount.name != volume || mount.mountPath.find('\n') != std::string::npos) continue;
      struct statx root;
      if (chaos::stat_in_container(container.oldest.pid, mount.mountPath.c_str(), root))
        lines += fmt::format("\n{}\n{}:{}:{}", mount.mountPath, root.stx_dev_major,
                             root.stx_dev_minor, root.stx_ino);
    }
  return lines;
}

class PodVolume final : public PodFault {
 public:
  explicit PodVolume(std::string hierarchy) : hierarchy_(std::move(hierarchy)) {}

  Status prepare(ActiveFault& fault, const RunningPod& pod) override {
    if (access(tracer_program().c_str(), X_OK) != 0)
      return refuse_field("spec.type", "this fault needs the program " + tracer_program());
    const std::string mounts = mounts_of_volume(pod, fault.spec.volume);
    if (mounts.empty())
      return refuse_pod(fault,
                        "has no running container that mounts the volume " + fault.spec.volume);
    if (mounts.size() > mounts_bytes_max) return refuse_pod(fault, "mounts the volume too often");
    fault.memo = "\n" + hierarchy_ + pod.cgroup + mounts;
    return {};
  }

  Status begin(ActiveFault& fault) override {
    const std::string& type = fault.spec.type;
    const int error = type == "FillVolume" ? ENOSPC : type == "FailVolume" ? EIO : 0;
    std::vector<std::string> words{tracer_program(),
                                   std::to_string(fault.ends.time_since_epoch().count()),
                                   std::to_string(fault.spec.delay.ns()), std::to_string(error)};
    const auto lines = split_at(fault.memo, '\n');
    words.insert(words.end(), lines.begin() + 1, lines.end());
    const auto pid = network::run_tool(words);
    if (!pid.ok()) return refuse_pod(fault, "cannot be traced: " + pid.status().message());
    fault.memo.insert(0, to_memo(guard::identify(std::atoi(pid->c_str()))));
    return {};
  }

  void observe(ActiveFault& fault) override {
    Evidence& evidence = fault.evidence;
    const guard::ProcessId tracer = process_in_memo(memo_line(fault, 0));
    if (!guard::state_of(tracer)) {
      evidence.completed = system_clock().mono() < fault.ends;
      return;
    }
    const std::string verb = fault.spec.delay.is_zero() ? "failed" : "delayed";
    const std::string text = shim::read_file(fmt::format("/proc/{}/fd/2", tracer.pid), 32);
    int64_t& calls = evidence.counters[verb + "Writes"];
    calls = std::max<int64_t>(calls, std::atoll(text.c_str()));
    evidence.summary = fmt::format("{} {} of its writes and syncs", verb, calls);
    evidence.effective = calls > 0;
  }

  Status end(ActiveFault& fault) override {
    observe(fault);
    const guard::ProcessId tracer = process_in_memo(memo_line(fault, 0));
    guard::send_signal(tracer, SIGTERM);
    for (int ms = 0; ms < tracer_exit_ms_max && guard::state_of(tracer); ++ms) usleep(1000);
    guard::send_signal(tracer, SIGKILL);
    return {};
  }

  Status adopt(ActiveFault&) override { return {}; }

 private:
  const std::string hierarchy_;
};

}  // namespace

std::unique_ptr<PodFault> make_pod_volume_fault(shim::CgroupLayout layout) {
  return std::make_unique<PodVolume>(layout.pids);
}

}  // namespace shoal::chaos
