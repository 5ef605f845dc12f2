#pragma once
// RelayActor tells the API port of a worker to which replicas it passes connections. The worker
// only copies bytes: TLS ends at the replica. Killing the actor closes all connections, but not the
// port.

#include <functional>

#include "actors/cluster/rules/member.hpp"
#include "actors/net/http/client/forwarder.hpp"
#include "node/options/options.hpp"
#include "node/workers/relay/api_relay.capnp.hpp"
#include "schema/actor/actor.hpp"

namespace shoal::workers {

// Returns the options of the port. They have no backends yet, so the port closes every connection.
http::ForwarderOptions relay_options(const options::Endpoint& listen, std::shared_ptr<IoLoop> loop);

// Returns the API ports of the live replicas in the order in which this worker tries them: stalled
// ones last, and otherwise those of its own zone first. The order is stable, and differs between
// workers. Pure.
std::vector<http::Backend> relay_backends(const cluster::Member& self,
                                          const cluster::Members& members);

struct RelaySetup {
  cluster::Member self;
  http::Forwarder* forwarder = nullptr;  // must outlive the actor
  std::function<cluster::Members()> members;
  // No connection is relayed until this has returned true, so an answer on the port shows that the
  // worker has started.
  std::function<bool()> has_started;
};

class RelayActor final : public Actor<RelayActor, RelayMail> {
 public:
  RelayActor(Context& context, RelaySetup setup) : Actor(context), setup_(std::move(setup)) {}
  ~RelayActor() override { setup_.forwarder->close_connections(); }
  Status start() override;
  void on(const ChooseReplicas&);

 private:
  void await_start();

  const RelaySetup setup_;
  bool started_ = false;
  Duration pause_ = std::chrono::milliseconds(10);
  std::optional<std::vector<http::Backend>> backends_;
};

}  // namespace shoal::workers
