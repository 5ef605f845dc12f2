#include "cluster-tests/sim/harness/node_services.hpp"

#include "actors/apiserver/server/catch_up.hpp"

namespace shoal::sim {
namespace {

constexpr Duration propose_timeout = 30s;

std::shared_ptr<api::ApiSetup> api_setup(const NodeServicesSetup& node_setup,
                                         api::AppliedGate& gate) {
  auto setup = std::make_shared<api::ApiSetup>();
  setup->store = node_setup.store;
  setup->cache = std::make_shared<objects::Cache>();
  setup->leadership = node_setup.leadership;
  setup->raft = node_setup.raft;
  setup->proposer = node_setup.proposer;
  setup->applied = &gate;
  setup->clock = node_setup.clock;
  return setup;
}

}  // namespace

NodeServices::NodeServices(const NodeServicesSetup& node_setup)
    : setup_(node_setup),
      api_(api_setup(node_setup, gate_)),
      responder_(std::make_shared<api::ApiResponder>(api_, api_actors_)) {
  gate_.advance(node_setup.store->applied(), node_setup.store->snapshot().revision());
  make_control_plane();
  make_agent();
}

std::function<void(log::Transaction, Reply<store::Outcome>)> NodeServices::propose() const {
  return [proposer = setup_.proposer](log::Transaction transaction, Reply<store::Outcome> reply) {
    replica::Propose propose{std::move(transaction), propose_timeout, reply};
    if (proposer.send(std::move(propose)) != Delivery::accepted)
      reply.answer(Status(Code::too_many_requests, "this node has too many writes under way"));
  };
}

void NodeServices::make_control_plane() {
  node::ControlPlaneSetup node_setup;
  node_setup.node = setup_.self.name;
  node_setup.self = setup_.self.id;
  node_setup.view = [api = api_] { return api->view(); };
  node_setup.cache = api_->cache;
  node_setup.store = setup_.store;
  node_setup.leadership = setup_.leadership;
  node_setup.propose = propose();
  node_setup.members = setup_.members;
  node_setup.api_port = 6443;
  node_setup.root_certificate = [] { return "simulated"; };
  control_plane_ = std::make_unique<node::ControlPlane>(std::move(node_setup));
}

void NodeServices::make_agent() {
  agent::AgentSetup setup;
  setup.node = setup_.self.name;
  setup.view = [api = api_] { return api->view(); };
  setup.catch_up = api::catch_up(setup_.raft, gate_, *setup_.clock);
  setup.propose = propose();
  setup.facts.internal_ip = setup_.self.host;
  setup.seed = setup_.seed;
  agent_ = agent::make_simulated_node(setup, setup.node, setup_.self.pod_cidr, *setup_.clock);
}

std::vector<ActorSpec> NodeServices::tree() const {
  std::vector<ActorSpec> children{api::api_tree(api_actors_, api_), control_plane_->bootstrap()};
  for (auto& acting : control_plane_->tree()) children.push_back(std::move(acting));
  for (auto& acting : agent::agent_children(agent_.setup, agent_.agent))
    children.push_back(std::move(acting));
  return children;
}

void NodeServices::handle(http::Request request, std::shared_ptr<http::Exchange> exchange) {
  responder_->handle(std::move(request), std::move(exchange));
}

void NodeServices::applied(const store::Applied& applied) {
  if (!applied.changes.empty()) {
    store::Resources touched;
    for (const auto& change : applied.changes) touched.add(store::Resources::of(change.key()));
    notify(touched, applied.revision);
  }
  gate_.advance(applied.index, applied.revision);
}

void NodeServices::replaced() {
  const auto snapshot = setup_.store->snapshot();
  notify(store::Resources::all(), snapshot.revision());
  gate_.advance(setup_.store->applied(), snapshot.revision());
}

void NodeServices::notify(const store::Resources& of, Revision revision) {
  static const auto watched = agent::watched_resources();
  if (api_->watches->load() > 0) (void)api_actors_.watches.send(api::Changed{revision});
  control_plane_->changed(of);
  if (watched.meet(of)) (void)agent_.agent.send(agent::Changed{revision});
}

}  // namespace shoal::sim
