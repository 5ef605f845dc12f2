#include "node/assembly/edge.hpp"

#include <signal.h>

#include <cstdlib>
#include <thread>

#include "node/assembly/parts.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::node {
namespace {

constexpr int exit_role_changed = 75;  // EX_TEMPFAIL
constexpr Duration first_state_check_every = std::chrono::milliseconds(5);
constexpr Duration first_state_warn_every = std::chrono::seconds(10);
constexpr std::string_view no_first_state =
    "no replica has sent its state to this edge node. Start the replicas, or name one with --join. "
    "If this node was removed from the cluster, it needs an empty data directory and a join token";

bool is_asked_to_stop() {
  sigset_t pending;
  sigpending(&pending);
  return sigismember(&pending, SIGTERM) || sigismember(&pending, SIGINT);
}

}  // namespace

Status fetch_first_state(const NodeName& node, cluster::Cluster& cluster,
                         const store::Store& store) {
  const auto system = make_actor_system(node, nullptr);
  system->run({}, {cluster.upstream(make_ref<replica::RaftActor>())});
  const MonoTime began = system->clock().mono();
  for (MonoTime warned = began; !store.snapshot().applied();) {
    const MonoTime now = system->clock().mono();
    if (now - began > first_state_timeout || is_asked_to_stop())
      return {Code::unavailable, std::string(no_first_state)};
    if (now - warned > first_state_warn_every) {
      warned = now;
      log_event(Severity::warning,
                "event=waiting_for_state reason=" + quoted_text(std::string(no_first_state)));
    }
    std::this_thread::sleep_for(first_state_check_every);
  }
  return {};
}

void restart_in_role(bool edge) {
  log_line(std::string("event=role_changed role=") + (edge ? "edge" : "replica"));
  flush_log();
  std::_Exit(exit_role_changed);
}

}  // namespace shoal::node
