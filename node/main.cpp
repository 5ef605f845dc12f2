// shoald: one node of a shoal cluster. services/services.cpp lists its parts.

#include <signal.h>
#include <sys/stat.h>

#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <string>
#include <vector>

#include "actors/cluster/identity/note_files.hpp"
#include "actors/runtime/services/thread_executor.hpp"
#include "node/agent/resources/eviction/victims.hpp"
#include "node/daemon/data_directory.hpp"
#include "node/daemon/real_environment.hpp"
#include "node/daemon/services/node.hpp"
#include "node/guard/decide.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "node/heap.hpp"
#include "node/options/options.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"
#include "storage/planted/planted.hpp"

namespace shoal::node {
namespace {

int fail(const Status& status) {
  std::fprintf(stderr, "shoald: %s\n", status.message().c_str());
  // With exit code 1, the guard starts shoald again. Used for errors that may disappear, such as a
  // full disk.
  switch (status.code()) {
    case Code::internal:
    case Code::unavailable:
    case Code::too_many_requests:
    case Code::timeout:
      return 1;
    default:
      return guard::do_not_restart;
  }
}

// Call this before any thread is created, so that only wait_for_signal() receives them.
sigset_t block_stop_signals() {
  signal(SIGPIPE, SIG_IGN);
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGPWR);  // the machine shuts down, or this worker has left its cluster
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  return signals;
}

// The main thread has nothing else to do, so it also watches the heap and the machine's address.
// Returns 0 if the address is lost.
int wait_for_signal(const sigset_t& signals, const options::Options& options) {
  constexpr timespec check_every{.tv_sec = 3};
  bool huge_pages = false;
  while (!daemon::has_lost_own_address(options)) {
    return_unused_pages();
    huge_pages = huge_pages || allow_huge_pages_if_large();
    if (const int signal = sigtimedwait(&signals, nullptr, &check_every); signal > 0) return signal;
  }
  return 0;
}

// Only a build with planted bugs reads this variable (docs/reference/chaos.md).
Status plant_bug() {
#ifdef SHOAL_PLANTED_BUGS
  const char* name = std::getenv("SHOAL_PLANTED_BUG");
  if (!name || !*name) return {};
  for (const auto& each : planted::all)
    if (each.name == name) planted::active = each.bug;
  if (planted::active == planted::Bug::none)
    return {Code::bad_request, std::string("SHOAL_PLANTED_BUG: there is no bug ") + name};
  std::fprintf(stderr, "shoald: running with the planted bug %s\n", name);
#endif
  return {};
}

void prepare_machine(options::Options& options) {
  guard::announce_shutdown_time(agent::shutdown_time_max(options.resources.shutdown_grace_max));
  if (options.unsafe_no_fsync)
    if (auto skipped = daemon::skip_fsync(); !skipped.ok())
      log_warning("fsync_not_skipped", {{"reason", skipped.message()}});
  if (options.witness) return;
  daemon::make_room_to_start(options);
  api::give_up_taken_kubelet_port(options);
}

// Runs the node until the process receives one of the signals.
Status serve(const options::Options& options, const sigset_t& signals) {
  daemon::RealEnvironment environment(options);
  SHOAL_ASSIGN(const auto node, daemon::Node::start(options, environment));
  if (options.witness)
    log_info("witnessing", {{"node", options.name}});
  else
    log_info("serving",
             {{"node", options.name},
              {"api", options::Endpoint{options.listen_api.host, node->api_port()}.to_string()}});
  const int signal = wait_for_signal(signals, options);
  if (signal == 0) {
    node->stop();
    return {Code::unavailable, "this machine has lost its address " + options.advertise};
  }
  log_info("stopping", {{"signal", std::string("SIG") + sigabbrev_np(signal)}});
  if (signal == SIGPWR) node->stop_pods();
  node->stop();
  const std::string removal = read_file(cluster::removal_note_of(options.data_dir));
  return removal.empty() ? Status() : Status(Code::gone, removal.substr(0, removal.find('\n')));
}

Status run(int argc, char** argv) {
  SHOAL_ASSIGN(auto invocation, options::parse(std::vector<std::string>(argv + 1, argv + argc)));
  if (invocation.act == options::Invocation::Act::print) {
    std::fputs(invocation.text.c_str(), stdout);
    return {};
  }
  options::Options& options = invocation.options;
  SHOAL_TRY(plant_bug());
  umask(077);
  const sigset_t signals = block_stop_signals();
  SHOAL_TRY(daemon::choose_runtime(options));
  if (!options.no_guard && !guard::under_guard())
    return guard::exec_under_guard(options.data_dir, argc, argv);
  guard::record_work_for_guard(options.allow_faults ? options.data_dir + "/work-fault" : "");
  guard::replace_lost_guard(options.data_dir, argc, argv);
  log_thread();
  log_to_stderr(options.log_level);
  SHOAL_TRY(daemon::follow_own_address(options));
  prepare_machine(options);
  return serve(options, signals);
}

}  // namespace
}  // namespace shoal::node

// Writes the profile, which _Exit() would drop. Null except in the training of tools/dev/optimize.
extern "C" [[gnu::weak]] void __gcov_dump();

// Static objects are not destroyed: RocksDB's wait for its background threads, which may never end
// after the disk was full.
int main(int argc, char** argv) {
  const shoal::Status status = shoal::node::run(argc, argv);
  shoal::flush_log();
  const int code = status.ok() ? 0 : shoal::node::fail(status);
  std::fflush(nullptr);
  if (__gcov_dump) __gcov_dump();
  std::_Exit(code);
}
