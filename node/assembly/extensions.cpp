// Connects the aggregator with the rest of the node.

#include "actors/apiserver/aggregator/availability_actor.hpp"
#include "actors/supervision/supervisor.hpp"
#include "node/assembly/node.hpp"

namespace shoal::node {

std::shared_ptr<api::Extensions> Node::make_extensions() {
  front_proxy_ = std::make_shared<aggregator::FrontProxy>([this] {
    const auto keys = keys_->current();
    return keys->authorities[keys->signer].key_pem;
  });
  aggregator::AggregatorSetup setup{
      [this] { return state_->view(); }, &clock_, proxy_, front_proxy_, {}};
  const auto made = std::make_shared<aggregator::Aggregator>(std::move(setup));
  const auto is_leader = [this] { return state_->leadership().leader() == state_->member(); };
  using aggregator::AvailabilityActor;
  extension_actors_.push_back(
      worker<AvailabilityActor>("api-services", make_ref<AvailabilityActor>(),
                                aggregator::AvailabilitySetup{made, is_leader, propose()}));
  return made;
}

Result<controllers::ConfigEntries> Node::extension_authentication(
    controllers::ConfigEntries published) {
  SHOAL_ASSIGN(const auto client_ca, client_authorities(trusted_pem(), options_));
  return front_proxy_->publish(std::move(published), client_ca, clock_.wall());
}

}  // namespace shoal::node
