#include "node/runtime/cri/monitor.hpp"

#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "node/runtime/shim/host/log_files.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::runtime::cri {
namespace {

// Containers whose shim hangs could fill these places, and hide the exits of all others.
constexpr size_t questions_max = 4;
constexpr Duration question_overdue = 250ms;

// Takes the log path of each container by id, and returns the ids of those that must reopen it. The
// runtime writes to a renamed file until then. If the file is missing, an earlier rotation was
// interrupted. Blocks.
std::vector<std::string> rotate_logs(const Pairs& logs) {
  std::vector<std::string> ids;
  for (const auto& [id, path] : logs) {
    struct stat file;
    if (stat(path.c_str(), &file) != 0 ||
        (uint64_t(file.st_size) >= log_file_bytes_max && rotate_log(path)))
      ids.push_back(id);
  }
  return ids;
}

}  // namespace

Monitor::Monitor(Client& client, Pods& pods, BlockingPool& pool, ExitQueue& exits)
    : client_(client),
      pods_(pods),
      pool_(pool),
      exits_(exits),
      healthy_at_(system_clock().mono()),
      questions_(client.loop(), questions_max, question_overdue),
      tasks_(client.loop()) {}

void Monitor::start() {
  tasks_.start(check_regularly());
  for (const auto& [id, container] : watched_) ask(id);
}

void Monitor::stop() {
  tasks_.cancel();
  for (auto& [id, container] : watched_) container = {.key = container.key};
}

void Monitor::watch(const ContainerKey& key, const std::string& id) {
  if (watched_.try_emplace(id, Watched{.key = key}).second) ask(id);
}

std::string Monitor::problem() const {
  Lock lock(mutex_);
  return system_clock().mono() - healthy_at_ > runtime_outage_max ? problem_ : "";
}

std::optional<Features> Monitor::features() const {
  Lock lock(mutex_);
  return features_;
}

void Monitor::ask(const std::string& id) {
  Watched& container = watched_.at(id);
  if (container.asking) return;
  container.asking = true;
  container.wait = {};
  const auto detail = container.process_known ? Pods::Detail::brief : Pods::Detail::with_pid;
  tasks_.start(questions_.run({}, pods_.inspect(container.key, id, detail)),
               [this, id](const Result<ContainerStatus>& status) { answered(id, status); });
}

void Monitor::answered(const std::string& id, const Result<ContainerStatus>& status) {
  Watched& container = watched_.at(id);
  container.asking = false;
  const bool exited = status.ok() && status->state == ContainerState::exited;
  if (exited) exits_.add({container.key, status->exit, status->id});
  if (exited || status.status().code() == Code::not_found) {
    watched_.erase(id);
    return;
  }
  const bool runs = status.ok() && status->state == ContainerState::running;
  if (runs && !container.process_known) {
    container.process_known = true;
    container.log_path = status->log_path;
    container.process.reset(int(syscall(SYS_pidfd_open, pid_t(status->pid), 0)));
  }
  if (!container.process) return ask_after_pause(id);
  container.wait = Wait(*client_.loop(), container.process.get(), Readiness::readable,
                        MonoTime::max(), [this, id](bool) { ask_after_pause(id); });
}

// The runtime learns of an exit a little later than this process.
void Monitor::ask_after_pause(const std::string& id) {
  Watched& container = watched_.at(id);
  container.process.reset();
  IoLoop& loop = *client_.loop();
  container.wait = Wait(loop, -1, {}, loop.now() + container.pause, [this, id](bool) { ask(id); });
  container.pause = std::min(container.pause * 3 / 2, monitor_period);
}

Task<> Monitor::check_regularly() {
  for (;;) {
    const auto status = co_await client_.status(false);
    note_health(status);
    if (!watched_.empty()) co_await check_containers();
    co_await pause_for(client_.loop(), monitor_period);
  }
}

void Monitor::note_health(const Result<v1::StatusResponse>& status) {
  Lock lock(mutex_);
  if (features_ && problem_.empty() && status.status().code() == Code::unavailable)
    log_warning("runtime_ended", {{"reason", status.status().message()}});
  problem_ = status.ok() ? read_problem(*status)
                         : "container runtime is down: " + status.status().message();
  if (problem_.empty()) healthy_at_ = system_clock().mono();
  if (status.ok()) features_ = read_features(*status);
}

Task<> Monitor::check_containers() {
  const auto all = co_await pods_.containers(Uid());
  if (!all.ok()) co_return;
  std::set<std::string> running;
  for (const ListedContainer& each : *all)
    if (each.state == State::running) running.insert(each.id);
  Pairs logs;
  for (const auto& each : watched_) {
    if (!running.contains(each.first))
      ask(each.first);
    else if (!each.second.log_path.empty())
      logs.emplace_back(each.first, each.second.log_path);
  }
  auto rotating = in_pool(client_.loop(), pool_, {"cri-files", "log rotation"},
                          std::bind_front(rotate_logs, logs));
  const auto rotated = co_await rotating;
  for (const std::string& id : rotated)
    (void)co_await client_.call(method::reopen_log, id_request(id));
}

}  // namespace shoal::runtime::cri
