#include "node/runtime/cri/monitor.hpp"

#include <poll.h>
#include <sys/eventfd.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/runtime/host/log_files.hpp"

namespace shoal::runtime::cri {

Monitor::Monitor(const Client& client, const Pods& pods, EventSink exits,
                 std::function<void()> tick)
    : client_(client),
      pods_(pods),
      exits_(std::move(exits)),
      tick_(std::move(tick)),
      wake_(eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)),
      healthy_at_(system_clock().mono()),
      thread_([this] { run(); }) {}

Monitor::~Monitor() {
  ending_ = true;
  eventfd_write(wake_.get(), 1);
  thread_.join();
}

void Monitor::watch(const ContainerKey& key, const std::string& id) {
  std::lock_guard lock(mutex_);
  added_[id] = key;
  eventfd_write(wake_.get(), 1);
}

std::string Monitor::problem() const {
  std::lock_guard lock(mutex_);
  return system_clock().mono() - healthy_at_ > runtime_outage_max ? problem_ : "";
}

void Monitor::run() {
  pthread_setname_np(pthread_self(), "shoal-cri-exits");
  for (MonoTime next_tick = system_clock().mono(); !ending_; wait(next_tick)) {
    const MonoTime now = system_clock().mono();
    if (now >= next_tick) {
      check_health();
      check_containers();
      tick_();
      next_tick = system_clock().mono() + monitor_period;
    }
    // The time limit keeps a hanging runtime from delaying the next health check.
    for (auto at = watched_.begin(); at != watched_.end() && system_clock().mono() < next_tick;) {
      auto& [id, container] = *at;
      const bool finished = container.due && container.due <= now && is_finished(id, container);
      at = finished ? watched_.erase(at) : std::next(at);
    }
  }
}

void Monitor::wait(MonoTime until) {
  std::vector<pollfd> fds;
  for (const auto& [id, container] : watched_) {
    fds.push_back({container.process.get(), POLLIN, 0});
    until = std::min(until, container.due.value_or(until));
  }
  fds.push_back({wake_.get(), POLLIN, 0});
  const auto left = std::chrono::ceil<std::chrono::milliseconds>(until - system_clock().mono());
  poll(fds.data(), fds.size(), std::max(int(left.count()), 0));
  const MonoTime now = system_clock().mono();
  auto fd = fds.begin();
  for (auto& [id, container] : watched_) {
    if ((fd++)->revents == 0) continue;
    container.process.reset();
    container.due = now + container.pause;
  }
  eventfd_t drained;
  eventfd_read(wake_.get(), &drained);
  std::lock_guard lock(mutex_);
  for (auto& [id, key] : std::exchange(added_, {}))
    watched_.try_emplace(id, Watched{.key = std::move(key), .due = now});
}

// Asks for the container's status. Returns true if it needs no further watching.
bool Monitor::is_finished(const std::string& id, Watched& container) {
  const auto detail = container.process_known ? Pods::Detail::brief : Pods::Detail::with_pid;
  const auto status = pods_.inspect(container.key, id, detail);
  if (status.status().code() == Code::not_found) return true;
  if (status.ok() && status->state == ContainerState::exited) {
    exits_({container.key, status->exit, status->id});
    return true;
  }
  const bool runs = status.ok() && status->state == ContainerState::running;
  if (runs && !std::exchange(container.process_known, true)) {
    container.log_path = status->log_path;
    container.process.reset(int(syscall(SYS_pidfd_open, pid_t(status->pid), 0)));
  }
  container.due.reset();
  if (container.process) return false;
  container.due = system_clock().mono() + container.pause;
  container.pause = std::min(container.pause * 3 / 2, monitor_period);
  return false;
}

void Monitor::check_health() {
  const auto status = client_.call("Status", {});
  std::lock_guard lock(mutex_);
  problem_ = status.ok() ? read_problem(*status)
                         : "container runtime is down: " + status.status().message();
  if (problem_.empty()) healthy_at_ = system_clock().mono();
  if (status.ok()) features_ = read_features(*status);
}

std::optional<Features> Monitor::features() const {
  std::lock_guard lock(mutex_);
  return features_;
}

void Monitor::check_containers() {
  if (watched_.empty()) return;
  const auto all = pods_.containers();
  if (!all.ok()) return;
  std::set<std::string> running;
  for (const ListedContainer& each : *all)
    if (each.state == State::running) running.insert(each.id);
  for (auto& [id, container] : watched_) {
    if (!running.contains(id))
      container.due = system_clock().mono();
    else if (!container.log_path.empty())
      rotate(id, container.log_path);
  }
}

// The runtime writes to the renamed file until it has reopened the log. If the file is missing, an
// earlier rotation was interrupted.
void Monitor::rotate(const std::string& id, const std::string& log_path) const {
  struct stat file;
  if (stat(log_path.c_str(), &file) != 0 ||
      (uint64_t(file.st_size) >= log_file_bytes_max && rotate_log(log_path)))
    (void)client_.call("ReopenContainerLog", id_request(id));
}

}  // namespace shoal::runtime::cri
