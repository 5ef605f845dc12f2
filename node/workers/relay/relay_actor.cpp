#include "node/workers/relay/relay_actor.hpp"

#include <algorithm>

#include "actors/cluster/rules/placement.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::workers {
namespace {

constexpr Duration start_check_gap_max = 250ms;

}  // namespace

// Only the replica sees who uses a connection, so it must be the one that chooses which to close.
// The relay therefore takes more connections than a replica. Their buffers take at most 80 MiB.
http::ForwarderOptions relay_options(const options::Endpoint& listen,
                                     std::shared_ptr<IoLoop> loop) {
  return {.address = listen.host == "0.0.0.0" ? "::" : listen.host,
          .port = listen.port,
          .connect_timeout = 1s,
          .dead_for = 5s,
          .connections_max = 5120,
          .buffer_bytes = 8 * 1024,
          .loop = std::move(loop),
          .linger_max = 10s};
}

std::vector<http::Backend> relay_backends(const cluster::Member& self,
                                          const cluster::Members& members) {
  std::vector<const cluster::Member*> replicas;
  for (auto left = cluster::live_members(members); !left.empty();) {
    const NodeName best = cluster::host_of(self.name, left);
    std::erase(left, best);
    replicas.push_back(&members.at(best));
  }
  std::ranges::stable_sort(replicas, {}, [&](const cluster::Member* each) {
    return std::pair(each->stands_back(), each->zone != self.zone);
  });
  std::vector<http::Backend> backends;
  for (const cluster::Member* replica : replicas)
    if (const auto api = options::parse_endpoint(replica->api); api.ok() && api->port != 0)
      backends.push_back({api->host, api->port});
  return backends;
}

Status RelayActor::start() {
  await_start();
  return {};
}

void RelayActor::await_start() {
  started_ = setup_.has_started();
  if (started_) return on(ChooseReplicas{});
  context().later(pause_, [this] { await_start(); }, "await_start");
  pause_ = std::min(pause_ * 3 / 2, start_check_gap_max);
}

void RelayActor::on(const ChooseReplicas&) {
  if (!started_) return;
  auto backends = relay_backends(setup_.self, setup_.members());
  if (backends_ == backends) return;
  backends_ = backends;
  log_info("api_relayed", {{"replicas", backends.size()},
                           {"first", backends.empty() ? "" : backends.front().address}});
  setup_.forwarder->set_backends(std::move(backends));
}

}  // namespace shoal::workers
