#include "node/network/ingress/host_certificates.hpp"

#include "actors/net/http/tls_channel.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/openssl_types.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/codec/pkix/costly_curve.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/objects/operation.hpp"
#include "storage/objects/readable.hpp"

namespace shoal::network {
namespace {

// HAProxy keeps serving while shoald is down, so a certificate lasts much longer than it is used.
constexpr Duration issued_life = std::chrono::hours(30 * 24),
                   reissue_after = std::chrono::hours(24);
constexpr size_t pem_bytes_max = 30'000;      // a command must fit into one buffer of HAProxy
constexpr size_t public_key_bytes_max = 600;  // a larger key makes handshakes stall other hosts
constexpr size_t chain_length_max = 10;

// HAProxy decodes the chain for each of up to 1,000 entries, whenever it starts.
Result<std::string> print_chain(std::string_view chain) {
  constexpr std::string_view begin = "-----BEGIN CERTIFICATE-----",
                             end = "-----END CERTIFICATE-----";
  std::string pem;
  size_t count = 0;
  // The parser skips text that only looks like the start of a certificate.
  for (size_t at = chain.find(begin); at != chain.npos; at = chain.find(begin, at)) {
    if (++count > chain_length_max)
      return Status(Code::invalid, "tls.crt has more than 10 certificates");
    const size_t start = std::exchange(at, chain.find(end, at));
    if (at == chain.npos) return Status(Code::invalid, "a certificate in tls.crt has no end");
    at += end.size();
    const auto blocks = tls::pem_blocks(chain.substr(start, at - start));
    if (blocks.empty() || pkix::has_costly_curve(blocks.back().der))
      return Status(Code::invalid,
                    "a certificate in tls.crt is damaged, or on an unnamed curve or P-224");
    SHOAL_ASSIGN(const auto certificate, tls::Certificate::from_der(blocks.back().der));
    pem += certificate.to_pem();
  }
  return pem;
}

// Prints the parsed objects again, because any other text could end a command of the runtime API.
Result<std::string> pem_of(const core::Secret& secret) {
  const auto *chain = secret.data.get("tls.crt"), *key = secret.data.get("tls.key");
  if (!chain || !key) return Status(Code::invalid, "the Secret needs tls.crt and tls.key");
  const Status too_large(Code::invalid, "the certificates and the key have more than 30,000 bytes");
  if (chain->size() + key->size() > pem_bytes_max) return too_large;
  SHOAL_ASSIGN(std::string pem, print_chain(*chain));
  if (pem.empty()) return Status(Code::invalid, "tls.crt has no certificate");
  SHOAL_TRY(http::TlsContext::server({.certificate_pem = pem, .key_pem = *key}, ""));
  SHOAL_ASSIGN(const auto parsed_key, tls::PrivateKey::from_pem(*key));
  if (parsed_key.public_key().to_der().size() > public_key_bytes_max)
    return Status(Code::invalid, "the key has more than 4,096 bits");
  pem += parsed_key.to_pem();
  if (pem.size() > pem_bytes_max) return too_large;
  return pem;
}

Result<std::string> issue_for(const std::vector<std::string>& hosts,
                              const Result<tls::Authority>& signer, WallTime now) {
  if (!signer.ok())
    return Status(Code::invalid,
                  "the Secret kube-system/shoal-ingress-ca has no usable authority; delete it to "
                  "get a new one");
  SHOAL_ASSIGN(const auto issued,
               signer->issue_server("shoal ingress", {.dns = hosts}, now, issued_life));
  return issued.certificate_pem + issued.key_pem;
}

std::string key_of_secret(const routing::Tls& tls) {
  return "/secrets/" + tls.secret_namespace + "/" + tls.secret;
}

}  // namespace

haproxy::CertificateList HostCertificates::list(const objects::View& view,
                                                const routing::Hosts& hosts,
                                                const std::optional<tls::KeyPair>& authority,
                                                WallTime now) {
  const auto pair = authority.value_or(tls::KeyPair());
  const auto signer = tls::Authority::from_pem(pair.certificate_pem, pair.key_pem);
  const std::string signer_text = pair.certificate_pem + pair.key_pem;
  if (authority_ != signer_text) {
    authority_ = signer_text;
    for (auto& [key, entry] : entries_) entry.issued = {};
  }
  auto before = std::exchange(entries_, {});
  const objects::Quarantine quarantine(view, "ingress");
  const auto has_secret = [&](const routing::Tls& tls) {
    return !tls.secret.empty() && !quarantine.skips(key_of_secret(tls)) &&
           view.snapshot().get(key_of_secret(tls));
  };
  const auto pem_for = [&](const haproxy::CertificateUse& use) {
    std::string key = use.issued ? "" : key_of_secret(*use.tls);
    if (use.issued)
      for (const auto& name : use.hosts) key += name + " ";
    entries_.insert(before.extract(key));
    Entry& entry = entries_[key];
    const auto replace = [&](const Result<std::string>& pem) {
      if (pem.ok()) return void(entry.pem = *pem);
      log_error("ingress_certificate_failed",
                {{"host", use.hosts[0]}, {"error", pem.status().message()}});
    };
    if (!use.issued) {
      const WorkMark mark = quarantine.mark(key);
      if (objects::is_unreadable(view, key)) return entry.pem;
      const auto secret = view.get<core::Secret>(use.tls->secret_namespace, use.tls->secret);
      if (entry.revision == secret.revision) return entry.pem;
      entry.revision = secret.revision;
      replace(pem_of(*secret));
      if (const auto leaf = tls::Certificate::from_pem(entry.pem); leaf.ok())
        entry.expires = std::max(leaf->not_after(), WallTime());  // differences must not overflow
    } else if (authority && std::chrono::abs(now - entry.issued) > reissue_after) {
      entry.issued = now;
      replace(issue_for(use.hosts, signer, now));
    }
    return entry.pem;
  };
  return haproxy::list_certificates(hosts, has_secret, pem_for);
}

cluster::Check HostCertificates::check_expiry(WallTime now) const {
  constexpr size_t others_named_max = 5;
  std::vector<std::pair<WallTime, std::string>> soon;
  for (const auto& [key, entry] : entries_)
    if (entry.expires && *entry.expires - now < cluster::expiry_warning)
      soon.emplace_back(*entry.expires, key.substr(std::string_view("/secrets/").size()));
  if (soon.empty())
    return {cluster::Area::credentials, cluster::CheckState::ok, "site-certificates"};
  std::ranges::sort(soon);
  std::string remedy =
      "Replace it; with ACME, the Events of its Ingress say why it is not renewed.";
  for (size_t i = 1; i < soon.size() && i <= others_named_max; ++i)
    remedy += (i == 1 ? " Next: " : ", ") + soon[i].second;
  return cluster::check_expiry("site-certificates",
                               "The certificate in the Secret " + soon[0].second,
                               soon[0].first - now, remedy);
}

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
