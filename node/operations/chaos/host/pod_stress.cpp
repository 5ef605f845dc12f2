// StressCPU and StressMemory. shoal-stress runs in the cgroups of the chosen or first running
// container, so the limits of that container apply, and its metrics show the load. The memo
// contains that cgroup, the cgroup that counts its OOM kills, and their number at the beginning.

#include <fmt/format.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "node/base/spawn/spawn.hpp"
#include "node/operations/chaos/host/cgroup_members.hpp"
#include "node/operations/chaos/host/pod_faults.hpp"
#include "node/runtime/process/process_runtime.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::chaos {
namespace {

constexpr const char* stress_name = "shoal-stress";

Status run_stress(const std::vector<std::string>& words) {
  const std::string program = runtime::beside_own_executable(stress_name);
  const auto pid =
      node::spawn_program({.command = words, .path = program, .environment = node::no_variables});
  std::string reason = pid.status().message();
  if (int status = -1; pid.ok()) {
    TEMP_FAILURE_RETRY(waitpid(*pid, &status, 0));
    if (status == 0) return {};
    reason = strerror(WIFEXITED(status) ? WEXITSTATUS(status) : EINTR);
  }
  return {Code::internal, fmt::format("cannot run {} in the pod: {}", program, reason)};
}

class PodStress final : public PodFault {
 public:
  explicit PodStress(shim::CgroupLayout layout) : layout_(std::move(layout)) {}

  Status prepare(ActiveFault& fault, const RunningPod& pod) override;
  Status begin(ActiveFault& fault) override;
  void observe(ActiveFault& fault) override;
  Status end(ActiveFault& fault) override {
    observe(fault);
    guard::send_signal(processes_[fault.id], SIGKILL);
    processes_.erase(fault.id);
    return {};
  }
  Status adopt(ActiveFault& fault) override {
    processes_[fault.id] = find_process(fault);
    return {};
  }

 private:
  guard::ProcessId find_process(const ActiveFault& fault) const;
  int64_t oom_kills_in(const std::string& cgroup) const {
    return shim::oom_kills(shim::read_file(oom_file(layout_, cgroup)));
  }
  void observe_memory(ActiveFault& fault, int64_t resident_bytes) const;

  const shim::CgroupLayout layout_;
  std::map<uint64_t, guard::ProcessId> processes_;
};

Status PodStress::prepare(ActiveFault& fault, const RunningPod& pod) {
  if (const auto program = runtime::beside_own_executable(stress_name);
      access(program.c_str(), X_OK) != 0)
    return refuse_field("spec.type", "this fault needs the program " + program);
  if (pod.containers.empty()) return refuse_pod(fault, "has no running container");
  const std::string& cgroup = pod.containers.front().cgroup;
  // Version 2 also counts in the cgroup of the pod, which outlives a killed container.
  const auto& counting = layout_.version == shim::CgroupVersion::v2 ? pod.cgroup : cgroup;
  fault.memo = fmt::format("{}\n{}\n{}", cgroup, counting, oom_kills_in(counting));
  return {};
}

Status PodStress::begin(ActiveFault& fault) {
  const std::string cgroup = memo_line(fault, 0);
  const auto members = cgroup_members(layout_.pids + cgroup);
  if (members.empty()) return refuse_pod(fault, "has no running container");
  std::vector<std::string> words{stress_name,
                                 std::to_string(fault.id),
                                 std::to_string(fault.ends.time_since_epoch().count()),
                                 std::to_string(fault.spec.workers),
                                 std::to_string(fault.spec.memory.value()),
                                 std::to_string(members.front().pid),
                                 std::to_string(members.front().start_ticks)};
  for (const auto& root : layout_.roots()) words.push_back(root + cgroup + "/cgroup.procs");
  SHOAL_TRY(run_stress(words));
  return adopt(fault);
}

guard::ProcessId PodStress::find_process(const ActiveFault& fault) const {
  const std::string command = std::string(stress_name) + '\0' + std::to_string(fault.id) + '\0';
  for (const auto& process : cgroup_members(layout_.pids + memo_line(fault, 0)))
    if (shim::read_file(fmt::format("/proc/{}/cmdline", process.pid), 4096).starts_with(command))
      return process;
  return {};
}

void PodStress::observe(ActiveFault& fault) {
  Evidence& evidence = fault.evidence;
  const auto state = guard::state_of(processes_[fault.id]);
  if (!state && system_clock().mono() < fault.ends) evidence.completed = true;
  if (fault.spec.type == "StressMemory")
    return observe_memory(fault, state ? state->resident_bytes : 0);
  if (!state) return;
  const int64_t millis = evidence.counters["cpuMillis"] = state->cpu_ns / 1'000'000;
  evidence.summary = fmt::format("used {} ms of CPU time", millis);
  evidence.effective = millis > 0;
}

void PodStress::observe_memory(ActiveFault& fault, int64_t resident_bytes) const {
  constexpr int64_t mebibyte = 1 << 20;  // the program itself needs less
  Evidence& evidence = fault.evidence;
  const int64_t wanted = fault.spec.memory.value();
  int64_t& bytes = evidence.counters["occupiedBytes"];
  int64_t& kills = evidence.counters["oomKills"];
  bytes = std::max(bytes, std::min(resident_bytes, wanted));
  kills = std::max<int64_t>(
      kills, oom_kills_in(memo_line(fault, 1)) - std::atoll(memo_line(fault, 2).c_str()));
  evidence.summary = fmt::format("occupied {} MiB", bytes / mebibyte);
  if (kills > 0) evidence.summary += "; the container ran out of memory";
  evidence.effective = kills > 0 || bytes >= std::min(wanted, 2 * mebibyte);
}

}  // namespace

std::unique_ptr<PodFault> make_pod_stress_fault(shim::CgroupLayout layout) {
  return std::make_unique<PodStress>(std::move(layout));
}

}  // namespace shoal::chaos
