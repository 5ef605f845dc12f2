#include "node/daemon/services/node.hpp"

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/net/http/client/forwarder.hpp"
#include "node/api/worker_listener.hpp"
#include "node/base/state/leadership_transfer.hpp"
#include "node/daemon/services/services.hpp"
#include "node/network/api_address/api_address.hpp"
#include "node/operations/chaos/injector/injector.hpp"
#include "node/runtime/images/cluster_images.hpp"

namespace shoal::daemon {
namespace {

constexpr Duration stop_grace = std::chrono::seconds(5);
constexpr Duration leadership_transfer_timeout = std::chrono::seconds(1);

// The cluster decides which nodes are workers, so that is known only when the state is open.
Role role_of(const Parts& node) {
  if (node.options.witness) return role_witness;
  return node.state && node.state->self().worker ? role_worker : role_replica;
}

}  // namespace

Result<std::unique_ptr<Node>> Node::start(const options::Options& options,
                                          Environment& environment) {
  std::unique_ptr<Node> node(new Node(options, environment));
  const Needs provided = environment.provides() | (options.api_only ? needs_nothing : needs_pods);
  for (const Service& service : all_services())
    if ((service.roles & role_of(node->parts_)) && !(service.needs & ~provided))
      SHOAL_TRY(service.open(node->parts_));
  return node;
}

uint16_t Node::api_port() const {
  return parts_.api_relay ? parts_.api_relay->port() : parts_.listeners->api_port();
}

void Node::stop_pods() {
  if (parts_.faults) parts_.faults->stop();  // a frozen pod cannot shut down
  if (parts_.runs_pods) parts_.agents->stop_pods(parts_.clock);
}

void Node::stop() {
  if (parts_.api_address) parts_.api_address->hand_over();
  parts_.stopping = true;
  if (parts_.faults) parts_.faults->stop();
  node::transfer_leadership(parts_.raft, parts_.state->leadership(), parts_.state->member(),
                            leadership_transfer_timeout);
  if (parts_.listeners) parts_.listeners->stop();
  if (parts_.kubelet_port) parts_.kubelet_port->stop();
  if (parts_.api_relay) parts_.api_relay->stop();
  parts_.cluster->close();
  parts_.system->stop(stop_grace);
  (void)parts_.state->disk().flush();
}

// First stop what accepts requests, then what handles them, and finally the state they use. Any
// part is missing if the start has failed.
Node::~Node() {
  if (parts_.faults) parts_.faults->close();
  if (parts_.certificates) parts_.certificates->close();
  parts_.listeners.reset();
  if (parts_.kubelet_port) parts_.kubelet_port->stop();
  if (parts_.api_relay) parts_.api_relay->stop();  // it runs on the thread of the proxy
  if (parts_.images) parts_.images->close();
  if (parts_.proxy) parts_.proxy->close();
  if (parts_.api && parts_.api->external_tokens) parts_.api->external_tokens->close();
  if (parts_.cluster) parts_.cluster->close();
  parts_.system.reset();
  if (parts_.syncs) parts_.syncs->stop();
  if (parts_.backups) parts_.backups->stop();
  if (parts_.state) parts_.state->close();  // until now, it notifies the agents and the cluster
  parts_.tree.clear();
  parts_.agents.reset();
  parts_.cluster.reset();
}

}  // namespace shoal::daemon
