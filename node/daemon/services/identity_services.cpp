// The services that use the keys of the cluster.

#include "actors/cluster/context/peer_comparison.hpp"
#include "node/api/api_files.hpp"
#include "node/daemon/services/services.hpp"
#include "node/identity/certificates_actor.hpp"
#include "schema/base/files.hpp"
#include "schema/base/log/logging.hpp"

namespace shoal::daemon {
namespace {

// Returns a copy of `tokens` that signs nothing while this node's clock is wrong.
std::shared_ptr<const api::Tokens> with_clock_check(
    api::Tokens tokens, const std::shared_ptr<const cluster::PeerComparison>& comparison) {
  const auto checked = [&](auto sign) {
    return [comparison, sign](const auto& content) -> Result<std::string> {
      SHOAL_TRY(comparison->check_clock());
      return sign(content);
    };
  };
  tokens.sign = checked(tokens.sign);
  tokens.sign_certificate = checked(tokens.sign_certificate);
  return std::make_shared<const api::Tokens>(std::move(tokens));
}

}  // namespace

Status open_keys(Parts& node) {
  SHOAL_ASSIGN(node.keys, identity::ClusterKeys::open(node.options, *node.state));
  node.tokens = with_clock_check(*node.keys->tokens(), node.comparison);
  node.certificates = std::make_unique<identity::NodeCertificates>(node.options, *node.keys,
                                                                   *node.state, *node.comparison);
  return {};
}

Status add_authentication(Parts& node) {
  node.api->tokens = node.tokens;
  node.api->client_trust =
      std::bind_front(&identity::NodeCertificates::client_trust, node.certificates.get());
  SHOAL_ASSIGN(node.api->external_tokens,
               api::open_external_tokens(node.options, *node.tokens, *node.comparison,
                                         node.system->blocking_pool(), node.webhook_loop));
  return {};
}

Status add_certificates(Parts& node) {
  node.health->expect(cluster::Area::credentials, "certificates", node.clock.mono());
  const std::function<Status()> renew = [&node] {
    const Status renewed = node.certificates->renew();
    node.health->report(cluster::Area::credentials, "certificates", renewed, node.clock.mono());
    const auto own = tls::Certificate::from_pem(read_file(node.options.tls_cert_file));
    if (own.ok())
      node.health->report(
          cluster::check_expiry("tls-cert-file", "The certificate " + node.options.tls_cert_file,
                                own->not_after() - node.clock.wall(), "Replace that file."),
          node.clock.mono());
    return renewed;
  };
  const auto actor = make_ref<identity::CertificatesActor>();
  node.add(worker<identity::CertificatesActor>("certificates", actor, renew));
  node.state->on_object_changed(api::api_settings_key,
                                [actor] { (void)actor.send(identity::NamesChanged{}); });
  node.state->on_changed([actor, members = store::ResourceFilter::of(cluster::members_prefix)](
                             const store::ResourceFilter& changed, Revision) {
    if (members.meet(changed)) (void)actor.send(identity::NamesChanged{});
  });
  return {};
}

Status add_key_rotation(Parts& node) {
  auto setup = std::make_shared<keys::KeysSetup>();
  setup->node = node.options.name;
  setup->keys = node.keys->node_keys();
  setup->replica = node.state.get();
  setup->leads = std::bind_front(&node::State::leads, node.state.get());
  setup->propose = node.propose();
  setup->install = [&node](const keys::KeySet& keys) {
    const Status status = node.certificates->install_keys(keys);
    if (status.ok())
      log_info("keys_installed", {{"generation", keys.generation}});
    else
      log_error("keys_not_installed", {{"reason", status.message()}});
    return status.ok();
  };
  node.add(worker<keys::KeysActor>("keys", node.keys_actor, setup));
  return {};
}

}  // namespace shoal::daemon
