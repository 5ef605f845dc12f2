#include "actors/api/aggregator/front_proxy.hpp"

#include "actors/net/http/uri.hpp"
#include "schema/base/text.hpp"

namespace shoal::aggregator {
namespace {

constexpr std::string_view authority_name = "front-proxy-ca", client_name = "front-proxy-client";

bool is_valid_at(const tls::Certificate& certificate, WallTime now) {
  return certificate.not_before() <= now && now < certificate.not_after();
}

}  // namespace

Status FrontProxy::derive_authority(WallTime now) {
  std::string secret = secret_();
  if (authority_ && secret == derived_from_ && is_valid_at(authority_->certificate(), now))
    return {};
  SHOAL_ASSIGN(auto key, tls::PrivateKey::derive(secret, authority_name));
  SHOAL_ASSIGN(authority_, tls::Authority::create(authority_name, std::move(key), now));
  authority_pem_ = authority_->certificate().to_pem();
  derived_from_ = std::move(secret);
  issued_.reset();
  return {};
}

Result<tls::KeyPair> FrontProxy::certificate(WallTime now) {
  Lock lock(mutex_);
  SHOAL_TRY(derive_authority(now));
  if (issued_ && !issued_->due_for_rotation(now)) return pair_;
  SHOAL_ASSIGN(pair_, authority_->issue_client(client_name, {}, now));
  SHOAL_ASSIGN(issued_, tls::Certificate::from_pem(pair_.certificate_pem));
  return pair_;
}

Result<FrontProxy::Entries> FrontProxy::publish(Entries published, const std::string& client_ca_pem,
                                                WallTime now) {
  Lock lock(mutex_);
  SHOAL_TRY(derive_authority(now));
  std::string& pem = published["requestheader-client-ca-file"];
  if (pem != authority_pem_) {
    // The certificate of another node has other bytes, but the same name and key. Keep it, so that
    // a new leader has nothing to write.
    const auto other = tls::Certificate::from_pem(pem);
    if (other.ok() && other->pin() == authority_->pin() && is_valid_at(*other, now))
      authority_pem_ = other->to_pem();
    pem = authority_pem_;
  }
  published["client-ca-file"] = client_ca_pem;
  published["requestheader-allowed-names"] = "[\"" + std::string(client_name) + "\"]";
  published["requestheader-username-headers"] = R"(["X-Remote-User"])";
  published["requestheader-uid-headers"] = R"(["X-Remote-Uid"])";
  published["requestheader-group-headers"] = R"(["X-Remote-Group"])";
  published["requestheader-extra-headers-prefix"] = R"(["X-Remote-Extra-"])";
  return published;
}

void FrontProxy::add_user(const api::Caller& caller, http::Headers& headers) {
  headers.add("x-remote-user", caller.user);
  if (!caller.uid.empty()) headers.add("x-remote-uid", caller.uid);
  for (const auto& group : caller.groups) headers.add("x-remote-group", group);
  for (const auto& [key, values] : caller.extra)
    for (const auto& value : values)
      headers.add("x-remote-extra-" + to_lower(http::percent_encode(key, false)), value);
}

}  // namespace shoal::aggregator
