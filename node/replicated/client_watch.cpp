#include "node/replicated/client_watch.hpp"

#include <ctime>

#include "node/replicated/daemon_process.hpp"
#include "schema/base/files.hpp"

namespace shoal::replicated {
namespace {

constexpr int hung_samples_max = 15;

std::optional<int64_t> cpu_ns_of(pid_t pid) {
  clockid_t clock{};
  timespec used{};
  if (pid <= 0 || clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &used) != 0)
    return std::nullopt;
  return int64_t(used.tv_sec) * 1'000'000'000 + used.tv_nsec;
}

// Whether a signal or a debugger has stopped the process.
bool is_suspended(pid_t pid) {
  if (pid <= 0) return false;
  const std::string status = read_file("/proc/" + std::to_string(pid) + "/status");
  return status.find("State:\tT") != status.npos || status.find("State:\tt") != status.npos;
}

}  // namespace

void ClientWatch::sample(const std::string& folder) {
  // Ceph's timers wake qemu-nbd twice a second, even while the pool is down. nbdfuse has none.
  const std::optional<int64_t> cpu_ns = cpu_ns_of(lock_holder(folder + "/qemu-nbd").value_or(0));
  const bool stands_still = cpu_ns && cpu_ns == cpu_ns_;
  cpu_ns_ = cpu_ns;

  const bool is_hung = stands_still || is_suspended(lock_holder(folder + "/nbdfuse").value_or(0));
  hung_samples_ = is_hung ? hung_samples_ + 1 : 0;
}

bool ClientWatch::hangs() const {
  return hung_samples_ >= hung_samples_max;
}

}  // namespace shoal::replicated
