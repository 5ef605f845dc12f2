// KillProcess, StopProcess and PauseNode. The table of injections contains all their state.

#include <fmt/format.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>

#include "node/guard/watchdog/watchdog.hpp"
#include "node/operations/chaos/host/cgroup_members.hpp"
#include "node/operations/chaos/host/host_families.hpp"
#include "node/operations/chaos/host/injections.hpp"
#include "node/runtime/shim/host/cgroup.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::chaos {
namespace {

// The positions in Injection::stopped.
constexpr std::array<std::string_view, guard::stopped_processes_max> process_names = {
    "shoald", "guard", "containerd"};
constexpr size_t shoald_at = 0, guard_at = 1, containerd_at = 2;
constexpr Duration process_wait_max = 2s;

// Returns the process that listens on the socket. If systemd has opened the socket, that is init.
guard::ProcessId listener_of(const std::string& path) {
  sockaddr_un address{.sun_family = AF_UNIX};
  path.copy(address.sun_path, sizeof address.sun_path - 1);
  const Fd link(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
  ucred peer{};
  socklen_t size = sizeof peer;
  if (connect(link.get(), reinterpret_cast<sockaddr*>(&address), sizeof address) != 0 ||
      getsockopt(link.get(), SOL_SOCKET, SO_PEERCRED, &peer, &size) != 0 || peer.pid <= 1)
    return {};
  // The socket may have outlived its creator.
  const guard::ProcessId process = guard::identify(peer.pid);
  const bool named = shim::read_file(fmt::format("/proc/{}/comm", peer.pid)) == "containerd\n";
  return named ? process : guard::ProcessId();
}

bool wait_briefly_for(const std::function<bool()>& condition) {
  const MonoTime limit = system_clock().mono() + process_wait_max;
  while (!condition()) {
    if (system_clock().mono() >= limit) return false;
    usleep(1000);
  }
  return true;
}

class ProcessFamily final : public Family {
 public:
  explicit ProcessFamily(HostSetup setup) : setup_(std::move(setup)) {}

  Status prepare(ActiveFault& fault) override {
    SHOAL_ASSIGN(const auto injection, plan(fault));
    return check_injection(injection);
  }
  // shoald restarts when it loses its guard.
  bool interrupts_answer(const live::FaultSpec& spec) const override {
    return spec.type == "PauseNode" || spec.process == "shoald" ||
           (spec.type == "KillProcess" && spec.process == "guard");
  }
  Status begin(ActiveFault& fault) override;
  void observe(ActiveFault& fault) override;
  Status end(ActiveFault& fault) override {
    const Status undone = undo_injection(fault);
    observe(fault);
    return undone;
  }
  // A stop is not repeated for the process that replaces its target.
  Status adopt(ActiveFault& fault) override {
    if (!find_injection(fault)) fault.evidence.completed = true;
    observe(fault);
    return {};
  }

 private:
  guard::ProcessId current(std::string_view name) const;
  Result<guard::Injection> plan(const ActiveFault& fault) const;
  Status stop_all(InjectionEntry& entry, ActiveFault& fault) const;
  void observe_kill(const InjectionEntry& entry, ActiveFault& fault) const;
  void observe_stop(InjectionEntry& entry, ActiveFault& fault) const;

  const HostSetup setup_;
  // After the end of the guard, getppid() returns a process that has nothing to do with shoal.
  const guard::ProcessId guard_ = guard::identify(getppid());
};

guard::ProcessId ProcessFamily::current(std::string_view name) const {
  if (name == "shoald") return guard::identify(getpid());
  if (name == "containerd") return listener_of(setup_.cri_socket);
  const bool named = shim::read_file(fmt::format("/proc/{}/comm", guard_.pid)) == "shoal-guard\n";
  return named && guard::state_of(guard_) ? guard_ : guard::ProcessId();
}

Result<guard::Injection> ProcessFamily::plan(const ActiveFault& fault) const {
  const live::FaultSpec& spec = fault.spec;
  const bool pause = spec.type == "PauseNode";
  const std::string freezer = shim::host_cgroups().freezer;
  const std::string pods = freezer + cgroup_folder(setup_.cgroup_driver, setup_.pods_cgroup);
  const bool freezes =
      pause && !freezer.empty() && pods != freezer && access(pods.c_str(), W_OK) == 0;
  SHOAL_ASSIGN(auto injection, injection_for(fault, freezes ? pods : ""));
  SHOAL_TRY(check_injection(injection));  // explains best why there is no guard
  for (size_t at = 0; at < process_names.size(); ++at) {
    if (!pause && spec.process != process_names[at]) continue;
    const guard::ProcessId process = current(process_names[at]);
    (spec.type == "KillProcess" ? injection.killed : injection.stopped[at]) = process;
    if (process.pid != 0 || (pause && at == containerd_at)) continue;
    if (at != containerd_at) return Status(Code::unavailable, "the guard is restarting; try again");
    return refuse_field("spec.process", setup_.cri_socket.empty()
                                            ? "node " + spec.node + " does not use containerd"
                                            : "found no containerd at " + setup_.cri_socket);
  }
  return injection;
}

Status ProcessFamily::begin(ActiveFault& fault) {
  SHOAL_ASSIGN(const auto injection, plan(fault));
  if (injection.frozen[0] != 0)
    fault.evidence.counters["frozenProcesses"] = std::ssize(cgroup_members(injection.frozen));
  SHOAL_ASSIGN(InjectionEntry* const entry, start_injection(injection));
  if (injection.killed.pid == 0) return stop_all(*entry, fault);
  if (fault.spec.process != "containerd") setup_.excuse_death();
  if (guard::send_signal(injection.killed, SIGKILL)) return {};
  return {Code::internal, shim::with_errno("cannot kill " + fault.spec.process)};
}

// shoald stops itself last, after it has seen the others stopped.
Status ProcessFamily::stop_all(InjectionEntry& entry, ActiveFault& fault) const {
  const auto& stopped = entry.injection.stopped;
  if (stopped[guard_at].pid != 0) {
    guard::send_signal(stopped[guard_at], SIGCHLD);  // wakes it up
    if (!wait_briefly_for([&] { return entry.guard_prepared || !entry.active; }) || !entry.active)
      return {Code::timeout, "the guard has not prepared for its stop in time; try again"};
  }
  for (const size_t at : {containerd_at, guard_at}) {
    if (stopped[at].pid == 0) continue;
    if (!guard::send_signal(stopped[at], SIGSTOP))
      return {Code::internal, fmt::format("cannot stop {}", process_names[at])};
    wait_briefly_for([&] {
      entry.observe();
      return entry.seen_stopped[at] || !guard::state_of(stopped[at]) ||
             system_clock().mono() >= fault.ends;
    });
  }
  if (stopped[shoald_at].pid == 0) return {};
  SHOAL_TRY(guard::stop_process_until(fault.ends));
  entry.seen_stopped[shoald_at] = true;
  fault.evidence.completed = system_clock().mono() < fault.ends;  // somebody has sent SIGCONT
  observe_stop(entry, fault);
  return {};
}

void ProcessFamily::observe(ActiveFault& fault) {
  InjectionEntry* entry = find_injection(fault);
  if (!entry) return;
  if (fault.spec.type == "KillProcess") return observe_kill(*entry, fault);
  if (entry->active) entry->observe();
  observe_stop(*entry, fault);
}

void ProcessFamily::observe_kill(const InjectionEntry& entry, ActiveFault& fault) const {
  const guard::ProcessId& killed = entry.injection.killed;
  Evidence& evidence = fault.evidence;
  if (evidence.completed || guard::state_of(killed)) return;
  evidence.effective = true;
  evidence.counters["killedPid"] = killed.pid;
  evidence.summary = fmt::format("killed {} (pid {})", fault.spec.process, killed.pid);
  const guard::ProcessId successor = current(fault.spec.process);
  if (successor.pid == 0) return;
  const Duration took = system_clock().mono() - *evidence.triggered;
  evidence.counters["newPid"] = successor.pid;
  evidence.counters["restartMicros"] = took / 1us;
  evidence.summary += fmt::format("; back as pid {} after {} ms", successor.pid, took / 1ms);
  evidence.completed = true;
}

void ProcessFamily::observe_stop(InjectionEntry& entry, ActiveFault& fault) const {
  Evidence& evidence = fault.evidence;
  std::string names;
  int64_t count = 0;
  bool any_left = false;
  for (size_t at = 0; at < process_names.size(); ++at) {
    any_left = any_left || guard::state_of(entry.injection.stopped[at]).has_value();
    if (entry.seen_stopped[at]) names += (count++ ? ", " : "") + std::string(process_names[at]);
  }
  if (!any_left && entry.injection.frozen[0] == 0 && system_clock().mono() < fault.ends)
    evidence.completed = true;
  if (count == 0) return;
  evidence.effective = true;
  evidence.counters["stoppedProcesses"] = count;
  const int64_t millis = evidence.counters["stoppedMillis"] = millis_in_effect(entry);
  evidence.summary = fmt::format("stopped {}{} for {} ms", names,
                                 entry.seen_frozen ? " and all pods" : "", millis);
}

}  // namespace

std::unique_ptr<Family> make_process_family(HostSetup setup) {
  return std::make_unique<ProcessFamily>(std::move(setup));
}

}  // namespace shoal::chaos
