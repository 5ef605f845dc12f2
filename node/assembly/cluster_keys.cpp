// Connects a node with the keys of its cluster, which can be rotated.

#include "node/assembly/node.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::node {
namespace {

// The time that open requests get when an authority is retired. One of them may be the rotation.
constexpr Duration retired_connections_grace = std::chrono::seconds(1);

}  // namespace

Status Node::open_keys() {
  const auto& secrets = identity_.secrets;
  Result<keys::KeySet> known =
      keys::KeySet{.data_keys = {secrets.data_key},
                   .authorities = {{secrets.ca_certificate_pem, secrets.ca_key_pem}},
                   .token_keys = {secrets.service_account_key_pem}};
  if (!secrets.rotated_keys.empty()) known = keys::decode_key_set(secrets.rotated_keys);
  if (!known.ok())
    return {Code::invalid,
            options_.data_dir + "/identity/keys is damaged; copy it from another node"};
  oldest_authority_ = known->authorities.front().certificate_pem;
  SHOAL_ASSIGN(auto node_key, tls::PrivateKey::from_pem(identity_.key.private_pem));
  keys_ = std::make_shared<const keys::NodeKeys>(std::move(*known), std::move(node_key),
                                                 [this] { return state_->store().snapshot(); });
  state_->cache()->use(keys_);
  return {};
}

void Node::share_keys(cluster::ClusterSetup& setup) {
  setup.rotate = [this](std::string step, Reply<Bytes> reply) {
    // If this fails, the reply is destroyed and reports the error.
    (void)refs_.keys.send(keys::Rotate{std::move(step), std::move(reply)});
  };
  setup.data_key = [this] { return keys_->current()->data_keys.front(); };
  setup.rotated_keys = [this] {
    const auto current = keys_->current();
    return current->generation > 0 ? encode(*current) : std::string();
  };
}

ActorSpec Node::keys_actor() {
  auto setup = std::make_shared<keys::KeysSetup>();
  setup->node = options_.name;
  setup->keys = keys_;
  setup->state = [this] { return state_->store().snapshot(); };
  setup->leads = [this] { return state_->leadership().leader() == state_->member(); };
  setup->propose = propose();
  setup->install = [this](const keys::KeySet& keys) {
    const Status status = install_keys(keys);
    if (status.ok())
      log_event(Severity::info,
                "event=keys_installed generation=" + std::to_string(keys.generation));
    else
      log_event(Severity::error,
                "event=keys_not_installed reason=" + quoted_text(status.message()));
    return status.ok();
  };
  return worker<keys::KeysActor>("keys", refs_.keys,
                                 std::shared_ptr<const keys::KeysSetup>(std::move(setup)));
}

Status Node::install_keys(const keys::KeySet& keys) {
  {
    std::lock_guard lock(certificates_mutex_);
    for (auto& certificate : certificates_) certificate.expire();
  }
  const Status renewed = renew_certificates();
  // A watch or a stream is authenticated only when it begins, so it would outlive its credentials.
  if (const auto& oldest = keys.authorities.front().certificate_pem;
      std::exchange(oldest_authority_, oldest) != oldest) {
    std::lock_guard lock(certificates_mutex_);
    const bool serves = !certificates_.empty();
    if (serves) server_->disconnect_clients(retired_connections_grace);
  }
  SHOAL_TRY(cluster::keep_rotated_keys(options_.data_dir + "/identity", encode(keys)));
  return renewed;
}

Result<tls::Authority> Node::authority() const {
  const auto current = keys_->current();
  const tls::KeyPair& signer = current->authorities[current->signer];
  return tls::Authority::from_pem(signer.certificate_pem, signer.key_pem);
}

}  // namespace shoal::node
