#include "node/identity/cluster_keys.hpp"

#include "node/identity/certificate_signer.hpp"
#include "node/identity/credentials.hpp"

namespace shoal::node {

Result<std::unique_ptr<ClusterKeys>> ClusterKeys::open(const Options& options, State& state) {
  const auto& secrets = state.identity().secrets;
  Result<keys::KeySet> known =
      keys::KeySet{.data_keys = {secrets.data_key},
                   .authorities = {{secrets.ca_certificate_pem, secrets.ca_key_pem}},
                   .token_keys = {secrets.service_account_key_pem}};
  if (!secrets.rotated_keys.empty()) known = keys::decode_key_set(secrets.rotated_keys);
  if (!known.ok())
    return Status(Code::invalid,
                  options.data_dir + "/identity/keys is damaged; copy it from another node");
  std::unique_ptr<ClusterKeys> self(new ClusterKeys());
  self->first_authority_pem_ = known->authorities.front().certificate_pem;
  SHOAL_ASSIGN(auto node_key, tls::PrivateKey::from_pem(state.identity().key.private_pem));
  self->keys_ = std::make_shared<const keys::NodeKeys>(
      std::move(*known), std::move(node_key), [&state] { return state.store().snapshot(); });
  state.cache()->use(self->keys_);
  SHOAL_ASSIGN(const auto tokens, open_tokens(options, self->keys_));
  self->tokens_ = with_authority(*tokens, std::bind_front(&ClusterKeys::authority, self.get()));
  self->front_proxy_ = std::make_shared<aggregator::FrontProxy>([keys = self->keys_] {
    const auto current = keys->current();
    return current->authorities[current->signer].key_pem;
  });
  return self;
}

Result<tls::Authority> ClusterKeys::authority() const {
  const auto current = keys_->current();
  const tls::KeyPair& signer = current->authorities[current->signer];
  return tls::Authority::from_pem(signer.certificate_pem, signer.key_pem);
}

std::string ClusterKeys::rotated_keys() const {
  const auto current = keys_->current();
  return current->generation > 0 ? encode(*current) : std::string();
}

}  // namespace shoal::node
