#include "node/daemon/real_environment.hpp"

#include <unistd.h>
#include <csignal>
#include <cstdio>
#include <ctime>

#include "actors/cluster/identity/note_files.hpp"
#include "actors/runtime/services/blocking_pool.hpp"
#include "node/daemon/data_directory.hpp"
#include "node/daemon/hosting/agents.hpp"
#include "node/daemon/services/exits.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::daemon {
namespace {

constexpr std::chrono::nanoseconds kill_after_answer = std::chrono::milliseconds(100);

// A timer of the kernel sends the signal, so this needs no thread and no actor that still works.
void kill_process_soon() {
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGKILL;
  const itimerspec once{.it_value = {.tv_nsec = kill_after_answer.count()}};
  timer_t timer{};
  if (timer_create(CLOCK_MONOTONIC, &event, &timer) != 0 ||
      timer_settime(timer, 0, &once, nullptr) != 0)
    std::raise(SIGKILL);
}

// A witness applies no entries, so the other members report the level to it.
void follow_feature_level(const options::Options& options, uint32_t level) {
  if (auto noted = log::note_level(options.data_dir, level); !noted.ok())
    log_warning("level_not_noted", {{"reason", noted.message()}});
  if (auto known = log::check_level(level, options.levels); !known.ok()) exit_unknown_level(known);
}

}  // namespace

RealEnvironment::RealEnvironment(options::Options options)
    : options_(std::move(options)),
      running_page_(guard::open_running_page()),
      pool_(make_blocking_pool(ThreadCounts::of_this_machine().blocking_max)) {}

SystemOptions RealEnvironment::system_options() {
  SystemOptions system;
  system.threads = ThreadCounts::of_this_machine();
  system.blocking_pool = pool_.get();
  system.running_page = running_page_.get();
  return system;
}

Result<std::unique_ptr<node::State>> RealEnvironment::open_state(metrics::Registry& metrics) {
  SHOAL_TRY(guard::make_private_directory(options_.data_dir));
  unlink(cluster::removal_note_of(options_.data_dir).c_str());
  return open_data_directory(options_, metrics, disk_);
}

disk_pressure::DiskSpace RealEnvironment::disk_space() const {
  auto space = disk_space_of(options_.data_dir);
  if (disk_.is_full()) space.free = 0;
  return space;
}

void RealEnvironment::set_links(cluster::ClusterSetup& setup) {
  setup.listen_host = options_.listen_peer.host;
  setup.listen_port = options_.listen_peer.port;
  setup.seed = {"", options_.join.host, options_.join.port};
  setup.identity_dir = options_.data_dir + "/identity";
  setup.end_membership = std::bind_front(exit_former_member, options_.data_dir, setup.self.worker);
  if (options_.witness) {
    setup.on_feature_level = std::bind_front(follow_feature_level, std::cref(options_));
    return;
  }
  setup.data_dir = options_.data_dir;
  setup.init = options_.init;
  setup.flags = options_.flags;
  setup.kill_process = kill_process_soon;
}

agent::NodeFacts RealEnvironment::measure_machine() const {
  const bool containerd = options_.runtime == options::RuntimeChoice::cri;
  return agent::measure_node(containerd ? options_.containers.kubelet_dir : options_.data_dir);
}

// Without root, pods share the host's loopback, on which every address of 127.0.0.0/8 can be used.
// The node with 10.244.N.0/24 gets 127.(N + 1).0.0/16.
std::string RealEnvironment::pod_range(const std::string& assigned) const {
  if (geteuid() == 0) return assigned;
  unsigned a = 0, b = 0, c = 0;
  if (std::sscanf(assigned.c_str(), "%u.%u.%u.", &a, &b, &c) != 3) return "127.1.0.0/16";
  return "127." + std::to_string(c % 254 + 1) + ".0.0/16";
}

Result<std::vector<ActorSpec>> RealEnvironment::open_runtime(agent::AgentSetup& setup) {
  if (options_.runtime == options::RuntimeChoice::simulated) return std::vector<ActorSpec>();
  setup.pool = pool_.get();
  return open_containers(options_, setup);
}

void RealEnvironment::report_damage(const Status& damage) {
  handle_damage(options_, damage);
}

void RealEnvironment::rebuild(const std::string& why) {
  exit_to_rebuild(options_.data_dir, why);
}

void RealEnvironment::change_role(bool worker) {
  exit_to_change_role(worker);
}

}  // namespace shoal::daemon
