#include "node/identity/cluster_keys.hpp"

#include <algorithm>

#include "actors/api/access/auth/certificate_parameters.hpp"
#include "actors/net/tls/authority.hpp"
#include "node/identity/credentials.hpp"

namespace shoal::identity {

Result<std::unique_ptr<ClusterKeys>> ClusterKeys::open(const options::Options& options,
                                                       node::State& state) {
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

namespace {

Result<std::string> sign(const tls::Authority& authority,
                         const api::CertificateParameters& parameters) {
  const auto has = [&](std::string_view usage) {
    return std::ranges::find(parameters.usages, usage) != parameters.usages.end();
  };
  const pkix::RequestedCertificate& wanted = parameters.wanted;
  return authority.sign_request({.request_pem = parameters.request_pem,
                                 .common_name = wanted.common_name,
                                 .organizations = wanted.organizations,
                                 .names = {wanted.dns, wanted.ips, wanted.emails, wanted.uris},
                                 .digital_signature = has("digital signature"),
                                 .key_encipherment = has("key encipherment"),
                                 .server = has("server auth"),
                                 .client = has("client auth"),
                                 .not_before = parameters.not_before,
                                 .not_after = parameters.not_after});
}

}  // namespace

std::shared_ptr<const api::Tokens> with_authority(const api::Tokens& tokens,
                                                  CurrentAuthority current) {
  auto made = std::make_shared<api::Tokens>(tokens);
  made->sign_certificate =
      [current = std::move(current)](
          const api::CertificateParameters& parameters) -> Result<std::string> {
    SHOAL_ASSIGN(const auto authority, current());
    return sign(authority, parameters);
  };
  return made;
}

}  // namespace shoal::identity
