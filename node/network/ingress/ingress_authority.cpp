#include "node/network/ingress/ingress_authority.hpp"

#include "actors/net/tls/token.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::network {
namespace {

constexpr const char* authority_namespace = "kube-system";
constexpr const char* authority_secret = "shoal-ingress-ca";

}  // namespace

std::optional<tls::KeyPair> read_ingress_authority(const objects::View& view) {
  const auto secret = view.get<core::Secret>(authority_namespace, authority_secret);
  if (!secret) return std::nullopt;
  const auto *certificate = secret->data.get("tls.crt"), *key = secret->data.get("tls.key");
  return tls::KeyPair{certificate ? *certificate : "", key ? *key : ""};
}

Result<objects::Plan> plan_ingress_authority(const objects::View& view, WallTime now) {
  objects::Plan plan;
  if (!view.get<core::Namespace>("", authority_namespace)) return plan;
  SHOAL_ASSIGN(const auto authority,
               tls::Authority::create("shoal-ingress-ca-" + tls::random_token(8), now));
  core::Secret secret;
  secret.metadata.namespace_ = authority_namespace;
  secret.metadata.name = authority_secret;
  secret.type = "kubernetes.io/tls";
  secret.data["tls.crt"] = authority.certificate().to_pem();
  secret.data["tls.key"] = authority.key().to_pem();
  plan.units.push_back(objects::unit_of(objects::create_of(std::move(secret)),
                                        "store the certificate authority of Ingresses"));
  return plan;
}

}  // namespace shoal::network
