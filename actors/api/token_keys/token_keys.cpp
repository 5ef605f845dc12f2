#include "actors/api/token_keys/token_keys.hpp"

#include <set>

#include "actors/api/token_keys/verified_tokens.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::api {
namespace {

void put_texts(json::Writer& out, std::string_view key, const std::set<std::string>& texts) {
  out.plain_key(key);
  out.begin_array();
  for (const auto& text : texts) out.text(text);
  out.end_array();
}

// OpenID Connect Discovery requires an https URL without a query or fragment.
bool is_openid_issuer(std::string_view issuer) {
  constexpr std::string_view scheme = "https://";
  return issuer.starts_with(scheme) && issuer.size() > scheme.size() &&
         issuer.find_first_of("?#") == issuer.npos;
}

Result<OpenIdDocuments> documents_of(const TokenKeys& keys) {
  if (!is_openid_issuer(keys.issuers.front())) return OpenIdDocuments();
  std::set<std::string> algorithms;
  json::Writer key_set;
  key_set.begin_object();
  key_set.plain_key("keys");
  key_set.begin_array();
  for (const auto& key : keys.accepted) {
    SHOAL_ASSIGN(auto algorithm, tls::jwt_algorithm(key));
    SHOAL_ASSIGN(auto web_key, tls::json_web_key(key));
    algorithms.insert(std::move(algorithm));
    key_set.raw(web_key);
  }
  key_set.end_array();
  key_set.end_object();

  json::Writer out;
  out.begin_object();
  out.plain_key("issuer");
  out.text(keys.issuers.front());
  out.plain_key("jwks_uri");
  out.text(keys.key_set_url);
  put_texts(out, "response_types_supported", {"id_token"});
  put_texts(out, "subject_types_supported", {"public"});
  put_texts(out, "id_token_signing_alg_values_supported", algorithms);
  out.end_object();
  return OpenIdDocuments{out.take(), key_set.take()};
}

}  // namespace

Result<std::shared_ptr<const Tokens>> make_tokens(
    const TokenKeys& keys,
    std::function<std::optional<Caller>(std::string_view token)> find_static) {
  SHOAL_TRY(tls::jwt_algorithm(keys.signer.public_key()));
  auto tokens = std::make_shared<Tokens>();
  tokens->issuers = keys.issuers;
  tokens->audiences = keys.audiences.empty() ? keys.issuers : keys.audiences;
  tokens->find_static = std::move(find_static);
  tokens->sign = [signer = keys.signer](const std::string& claims) {
    return tls::sign_jwt(signer, claims);
  };
  std::vector<tls::VerificationKey> accepted(keys.accepted.begin(), keys.accepted.end());
  auto issuers = keys.issuers;
  issuers.emplace_back(legacy_issuer);
  auto verified = std::make_shared<VerifiedTokens>(std::move(accepted), std::move(issuers));
  tokens->verify = [verified](std::string_view token) { return verified->verify(token); };
  SHOAL_ASSIGN(const auto documents, documents_of(keys));
  tokens->documents = [documents] { return documents; };
  tokens->signing_key_id = [id = sha256_hex(keys.signer.public_key().to_der())] { return id; };
  return std::shared_ptr<const Tokens>(std::move(tokens));
}

std::shared_ptr<const Tokens> rotating_tokens(
    const std::function<std::shared_ptr<const Tokens>()>& current) {
  auto tokens = std::make_shared<Tokens>(*current());
  tokens->sign = [current](const std::string& claims) { return current()->sign(claims); };
  tokens->verify = [current](std::string_view token) { return current()->verify(token); };
  tokens->documents = [current] { return current()->documents(); };
  tokens->signing_key_id = [current] { return current()->signing_key_id(); };
  return tokens;
}

}  // namespace shoal::api
