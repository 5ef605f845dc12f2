#include "node/network/ingress/acme/certificates.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/routing/hosts.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/sha256.hpp"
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

Duration next_order_backoff(Duration previous, bool order_was_placed) {
  return next_backoff(order_was_placed ? 180s : 5s, backoff_max, previous);
}

namespace {

constexpr const char* pauses_name = "shoal-acme-pauses";
// Ingresses whose orders fail can fill the list. Further pauses are kept only in memory.
constexpr size_t pauses_max = 10'000;  // a ConfigMap holds 1 MiB

}  // namespace

std::string pause_key(const Wanted& wanted, const Config& config, Revision of_secret) {
  auto text = fmt::format("{}/{} {} {} {} {}", wanted.namespace_, wanted.secret, of_secret.value,
                          config.directory, config.email, config.ca_pem);
  for (const auto& host : wanted.hosts) text += " " + host;
  std::string key;
  for (const uint8_t byte : sha256(text)) key += fmt::format("{:02x}", byte);
  return key.substr(0, 32);
}

std::optional<Pause> read_pause(const objects::View& view, const std::string& key, WallTime now) {
  const auto map = view.get<core::ConfigMap>("kube-system", pauses_name);
  const auto* text = map ? map->data.get(key) : nullptr;
  if (!text) return std::nullopt;
  const auto until = api::Time::parse(text->substr(0, text->find(' ')));
  const auto backoff = api::Duration::parse(text->substr(text->find(' ') + 1));
  if (!until.ok() || !backoff.ok()) return std::nullopt;
  const int64_t latest_s = (now + backoff_max).time_since_epoch() / 1s;
  return Pause{WallTime(std::clamp<int64_t>(until->unix_s(), 0, latest_s) * 1s),
               std::clamp<Duration>(Duration(backoff->ns()), 0s, backoff_max)};
}

objects::Plan plan_pauses(const objects::View& view, const std::map<std::string, Pause>& pauses) {
  decltype(core::ConfigMap::data) entries;
  for (const auto& [key, pause] : pauses)
    if (entries.size() < pauses_max)
      entries[key] = api::Time::from_unix_ns(to_unix_ns(pause.until)).to_string() + " " +
                     api::Duration::from_ns(pause.backoff.count()).to_string();
  const auto before = view.get<core::ConfigMap>("kube-system", pauses_name);
  auto map = before ? *before : core::ConfigMap();
  if (map.data == entries) return {};
  map.metadata.namespace_ = "kube-system";
  map.metadata.name = pauses_name;
  map.data = std::move(entries);
  objects::Plan plan;
  plan.units.push_back(objects::unit_of(before ? objects::update_of(map) : objects::create_of(map),
                                        "remember the pauses"));
  return plan;
}

}  // namespace shoal::acme
