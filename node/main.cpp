// shoald: one node of a shoal cluster. assembly/tree.cpp defines its parts.

#include <signal.h>
#include <sys/stat.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include "node/agent/eviction/shutdown.hpp"
#include "node/assembly/fsync.hpp"
#include "node/assembly/node.hpp"
#include "node/assembly/witness.hpp"
#include "node/guard/decide.hpp"
#include "node/guard/watchdog/watchdog.hpp"
#include "node/options/options.hpp"
#include "schema/base/log/logging.hpp"

namespace {

int fail(const shoal::Status& status) {
  std::fprintf(stderr, "shoald: %s\n", status.message().c_str());
  // With exit code 1, the guard starts shoald again. Used for errors that may disappear, such as a
  // full disk.
  switch (status.code()) {
    case shoal::Code::internal:
    case shoal::Code::unavailable:
    case shoal::Code::too_many_requests:
    case shoal::Code::timeout:
      return 1;
    default:
      return shoal::guard::do_not_restart;
  }
}

// Blocks until the process receives a signal to stop, and returns it.
int wait_for_end(const sigset_t& signals) {
  int signal = 0;
  while (sigwait(&signals, &signal) != 0) {
  }
  return signal;
}

// Runs a node or a witness until the process receives a signal to stop.
template <class T, class Say>
int serve(const shoal::node::Options& options, const sigset_t& signals, Say say) {
  auto served = T::start(options);
  if (!served.ok()) return fail(served.status());
  shoal::node::log_event(shoal::node::Severity::info, say(**served));
  [[maybe_unused]] const int signal = wait_for_end(signals);
  if constexpr (std::is_same_v<T, shoal::node::Node>)
    if (signal == SIGPWR) (*served)->stop_pods();
  (*served)->stop();
  return 0;
}

int run(int argc, char** argv) {
  auto invocation = shoal::node::parse(std::vector<std::string>(argv + 1, argv + argc));
  if (!invocation.ok()) return fail(invocation.status());
  if (invocation->act == shoal::node::Invocation::Act::print) {
    std::fputs(invocation->text.c_str(), stdout);
    return 0;
  }
  umask(077);
  signal(SIGPIPE, SIG_IGN);
  // Signals are blocked before any thread is created, so that only wait_for_end() receives them.
  sigset_t signals;
  sigemptyset(&signals);
  sigaddset(&signals, SIGTERM);
  sigaddset(&signals, SIGINT);
  sigaddset(&signals, SIGPWR);  // the machine shuts down
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);

  auto& options = invocation->options;
  if (const auto usable = shoal::node::settle_runtime(options); !usable.ok()) return fail(usable);
  if (!options.no_guard && !shoal::node::under_guard())
    return fail(shoal::node::exec_under_guard(options.data_dir, argc, argv));
  shoal::node::replace_lost_guard(options.data_dir, argc, argv);

  using namespace shoal::node;
  announce_shutdown_time(shoal::agent::shutdown_time_max(options.resources.shutdown_grace_max));
  if (options.unsafe_no_fsync) {
    if (auto skipped = skip_fsync(); !skipped.ok())
      log_event(Severity::warning,
                "event=fsync_not_skipped reason=" + quoted_text(skipped.message()));
  }
  if (options.witness) {
    return serve<Witness>(options, signals,
                          [&](const Witness&) { return "event=witnessing node=" + options.name; });
  }
  return serve<Node>(options, signals, [&](const Node& node) {
    return "event=serving node=" + options.name + " api=" + options.listen_api.host + ":" +
           std::to_string(node.api_port());
  });
}

}  // namespace

// Static objects are not destroyed: RocksDB's wait for its background threads, which may never end
// after the disk was full.
int main(int argc, char** argv) {
  const int code = run(argc, argv);
  std::fflush(nullptr);
  shoal::node::flush_log();
  std::_Exit(code);
}
