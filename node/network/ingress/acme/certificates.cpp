#include "node/network/ingress/acme/certificates.hpp"

#include <algorithm>

#include "actors/routing/hosts.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::acme {
namespace {

constexpr const char* own_name = "shoal-acme";
// Marks the Secrets of the issuer. Its value is the directory, followed by the hosts.
constexpr const char* order_annotation = "shoal.dev/acme-order";

std::string value_in(const auto& map, std::string_view key) {
  const auto* value = map.get(key);
  return value ? *value : "";
}

std::string order_text(const Wanted& wanted, const Config& config) {
  std::string text = config.directory;
  for (const auto& host : wanted.hosts) text += " " + host;
  return text;
}

Result<objects::Typed<core::Secret>> own_secret(const objects::View& view, const Wanted& wanted) {
  auto secret = view.get<core::Secret>(wanted.namespace_, wanted.secret);
  if (!secret || secret->metadata.annotations.contains(order_annotation)) return secret;
  return Status(Code::conflict,
                "somebody else has created the Secret; delete it or choose another name");
}

}  // namespace

Result<Config> read_config(const objects::View& view) {
  const auto wrong = [](const std::string& why) {
    return Status(Code::invalid, std::string("the ConfigMap kube-system/") + own_name + " " + why);
  };
  const auto map = view.get<core::ConfigMap>("kube-system", own_name);
  if (!map) return wrong("does not exist");
  for (const auto& [key, value] : map->data)
    if (key != "directory" && key != "email" && key != "ca.crt" && key != "agree-to-terms")
      return wrong("has the unknown key " + key);
  Config config{value_in(map->data, "directory"), value_in(map->data, "email"),
                value_in(map->data, "ca.crt")};
  if (!config.directory.starts_with("https://"))
    return wrong("needs an https URL in the key directory");
  if (value_in(map->data, "agree-to-terms") != "true") return wrong("needs agree-to-terms=true");
  return config;
}

Result<tls::PrivateKey> read_account_key(const objects::View& view) {
  const auto secret = view.get<core::Secret>("kube-system", own_name);
  if (!secret) return Status(Code::not_found, "the cluster has no ACME account");
  auto key = tls::PrivateKey::from_pem(value_in(secret->data, "tls.key"));
  if (key.ok()) return key;
  return Status(Code::invalid, std::string("the Secret kube-system/") + own_name +
                                   " has no valid tls.key; delete it to get a new account");
}

objects::Plan plan_account(const tls::PrivateKey& key) {
  core::Secret secret;
  secret.metadata.namespace_ = "kube-system";
  secret.metadata.name = own_name;
  secret.data["tls.key"] = key.to_pem();
  objects::Plan plan;
  plan.units.push_back(
      objects::unit_of(objects::create_of(std::move(secret)), "store the ACME account"));
  return plan;
}

std::map<std::string, Wanted> wanted_certificates(const routing::Hosts& hosts) {
  std::map<std::string, Wanted> all;
  for (auto& [id, each] : routing::acme_hosts(hosts)) {
    const auto& tls = *each.tls;
    auto& wanted = all[id];
    wanted.namespace_ = tls.object_namespace;
    wanted.secret = tls.secret;
    wanted.hosts = std::move(each.names);
    wanted.object = {tls.of_ingress ? "networking.k8s.io/v1" : "gateway.networking.k8s.io/v1",
                     tls.of_ingress ? "Ingress" : "Gateway", tls.object_namespace, tls.object_name,
                     tls.object_uid};
    if (!each.problem.empty()) wanted.problem = {Code::invalid, each.problem};
  }
  return all;
}

Result<WallTime> renewal_time(const objects::View& view, const Wanted& wanted,
                              const Config& config) {
  SHOAL_ASSIGN(const auto secret, own_secret(view, wanted));
  if (!secret ||
      value_in(secret->metadata.annotations, order_annotation) != order_text(wanted, config))
    return WallTime();
  const auto leaf = tls::Certificate::from_pem(value_in(secret->data, "tls.crt"));
  const auto key = tls::PrivateKey::from_pem(value_in(secret->data, "tls.key"));
  if (!leaf.ok() || !key.ok() || leaf->public_key() != key->public_key()) return WallTime();
  return leaf->not_after() - (leaf->not_after() - leaf->not_before()) / 3;
}

Result<objects::Plan> plan_secret(const objects::View& view, const Wanted& wanted,
                                  const Config& config, const tls::KeyPair& issued) {
  SHOAL_ASSIGN(const auto before, own_secret(view, wanted));
  auto secret = before ? *before : core::Secret();
  if (value_in(secret.data, "tls.crt") == issued.certificate_pem) return objects::Plan();
  secret.metadata.namespace_ = wanted.namespace_;
  secret.metadata.name = wanted.secret;
  secret.metadata.annotations[order_annotation] = order_text(wanted, config);
  if (!before) secret.type = "kubernetes.io/tls";
  secret.data["tls.crt"] = issued.certificate_pem;
  secret.data["tls.key"] = issued.key_pem;
  objects::Plan plan;
  plan.units.push_back(objects::unit_of(
      before ? objects::update_of(secret) : objects::create_of(secret), "store a certificate"));
  return plan;
}

Duration next_backoff(Duration previous, bool order_was_placed) {
  return std::clamp<Duration>(2 * previous, order_was_placed ? 180s : 5s, backoff_max);
}

}  // namespace shoal::acme
