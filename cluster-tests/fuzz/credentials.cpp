// Tokens, keys, certificates and the TLS handshake.

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/auth/token_claims.hpp"
#include "actors/api/access/auth/tokens.hpp"
#include "actors/api/oidc/jwt_authenticator.hpp"
#include "actors/net/http/tls_channel.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/jwt.hpp"
#include "cluster-tests/fuzz/parser.hpp"
#include "node/network/ingress/acme/order.hpp"
#include "schema/base/base64.hpp"
#include "schema/codec/pkix/pem.hpp"
#include "schema/codec/pkix/signing_request.hpp"

namespace shoal::fuzz {
namespace {

constexpr WallTime credentials_time(std::chrono::seconds(1'800'000'000));
constexpr std::string_view signed_claims = R"({"iss":"a","sub":"b"})";

// The key is the same in each process, so that the signatures in a corpus stay valid.
const tls::Authority& test_authority() {
  static const auto authority = *tls::Authority::create(
      "ca", *tls::PrivateKey::derive(std::string(32, 'k'), "fuzz"), credentials_time);
  return authority;
}

Result<std::string> verified_claims(std::string_view token) {
  static const std::vector keys{tls::VerificationKey(test_authority().key().public_key())};
  return tls::verify_jwt(keys, token);
}

bool read_authorization(std::string_view header) {
  const std::string_view token = api::bearer_token(header);
  api::is_bootstrap_token(token);
  const std::string unverified = tls::unverified_claims(token);
  const auto claims = verified_claims(token);
  require(!claims.ok() || (*claims == signed_claims && unverified == signed_claims),
          "only claims that were signed are accepted");
  return claims.ok();
}

Texts authorization_seeds() {
  return {"Bearer " + *tls::sign_jwt(test_authority().key(), signed_claims),
          "bearer abcdef.0123456789abcdef"};
}

// The signature is right, so that everything depends on the header.
bool read_token_header(std::string_view header) {
  return verified_claims(*tls::sign_jws(test_authority().key(), header, "{}")).ok();
}

bool read_account_claims(std::string_view json) {
  const auto claims = api::read_claims(json);
  if (!claims.ok()) return false;
  require(api::read_claims(api::print_claims(*claims)).ok(), "printed claims can be read");
  return true;
}

Texts account_claims_seeds() {
  const api::TokenObject object{"a", "1"};
  return {api::print_claims({"https://a",
                             "system:serviceaccount:b:a",
                             "id",
                             {"a"},
                             1,
                             1,
                             9,
                             5,
                             "b",
                             object,
                             object,
                             object,
                             object}),
          R"({"iss":"kubernetes/serviceaccount","sub":"system:serviceaccount:b:a",)"
          R"("kubernetes.io/serviceaccount/namespace":"b",)"
          R"("kubernetes.io/serviceaccount/secret.name":"s",)"
          R"("kubernetes.io/serviceaccount/service-account.name":"a",)"
          R"("kubernetes.io/serviceaccount/service-account.uid":"1"})"};
}

const std::string authentication_config =
    R"({"apiVersion":"apiserver.config.k8s.io/v1","kind":"AuthenticationConfiguration","jwt":[{)"
    R"("issuer":{"url":"https://id.test","audiences":["shoal"]},)"
    R"("claimValidationRules":[{"claim":"hd","requiredValue":"a"},{"expression":"claims.exp>1"}],)"
    R"("claimMappings":{"username":{"claim":"email","prefix":""},"uid":{"claim":"sub"},)"
    R"("groups":{"expression":"claims.roles"},)"
    R"("extra":[{"key":"a.test/team","valueExpression":"claims.team.name"}]},)"
    R"("userValidationRules":[{"expression":"user.username != 'root'"}]}]})";
const std::string provider_claims =
    R"({"iss":"https://id.test","aud":["shoal"],"exp":1800000001,"nbf":1,"sub":"1","hd":"a",)"
    R"("email":"a@a.test","email_verified":true,"roles":["a"],"team":{"name":"b"}})";

bool read_provider_claims(std::string_view json) {
  static const auto providers = *api::read_authentication_config(authentication_config);
  const auto caller = api::user_of_claims(providers.front(), json, credentials_time);
  require(!caller.ok() || !caller->user.empty(), "a user has a name");
  return caller.ok();
}

bool read_provider_config(std::string_view text) {
  const auto providers = api::read_authentication_config(text);
  return providers.ok() && !providers->empty() &&
         api::user_of_claims(providers->front(), provider_claims, credentials_time).ok();
}

bool read_web_keys(std::string_view json) {
  const auto keys = tls::read_key_set(json);
  if (!keys.ok()) return false;
  for (const auto& key : *keys) require(tls::json_web_key(key.key).ok(), "a key can be printed");
  return true;
}

Texts web_key_seeds() {
  return {R"({"keys":[)" + *tls::json_web_key(test_authority().key().public_key()) + "]}",
          R"({"keys":[{"kty":"RSA","use":"sig","e":"AQAB","n":")" +
              encode_base64url(std::string(256, '\xc5')) + R"("}]})"};
}

bool read_der_certificate(std::string_view der) {
  pkix::is_authority_certificate(der);
  const auto certificate = tls::Certificate::from_der(der);
  if (!certificate.ok()) return false;
  certificate->identity();
  certificate->pin();
  certificate->due_for_rotation(credentials_time);
  (void)certificate->verified_by(test_authority().certificate(), tls::Certificate::Use::client,
                                 credentials_time);
  (void)tls::Certificate::from_pem(certificate->to_pem());
  return true;
}

bool read_der_request(std::string_view der) {
  const std::string pem = "-----BEGIN CERTIFICATE REQUEST-----\n" + encode_base64(der) +
                          "\n-----END CERTIFICATE REQUEST-----\n";
  (void)tls::parse_signing_request(pem);
  const auto wanted = pkix::read_signing_request(pem);
  if (!wanted.ok()) return false;
  for (const auto signer :
       {pkix::client_signer, pkix::kubelet_client_signer, pkix::kubelet_serving_signer})
    (void)pkix::check_for_signer(signer, {"digital signature", "server auth"}, *wanted);
  (void)test_authority().sign_request(
      {.request_pem = pem,
       .common_name = wanted->common_name,
       .organizations = wanted->organizations,
       .names = {wanted->dns, wanted->ips, wanted->emails, wanted->uris},
       .not_before = credentials_time,
       .not_after = credentials_time + tls::leaf_life});
  return true;
}

bool read_der_key(std::string_view der) {
  const auto key = tls::PublicKey::from_der(der);
  if (!key.ok()) return false;
  (void)tls::json_web_key(*key);
  require(!key->verify("message", "signature"), "a malformed signature is refused");
  return true;
}

bool read_pem(std::string_view text) {
  tls::fingerprints_in(text);
  (void)tls::Certificate::from_pem(text);
  (void)tls::PrivateKey::from_pem(text);
  (void)tls::parse_signing_request(text);
  (void)tls::read_public_keys(text);
  size_t blocks = 0;
  while (pkix::next_pem_block(text)) ++blocks;
  return blocks > 0;
}

// A certificate, a signing request, a public key and a private key.
Texts pem_seeds() {
  const tls::PrivateKey& key = test_authority().key();
  const tls::LeafRequest leaf{"system:node:n1",
                              {"system:nodes"},
                              {{"n1"}, {"10.0.0.1", "::1"}, {"a@a.test"}, {"https://a.test"}},
                              true,
                              true};
  return {*test_authority().sign(leaf, key.public_key(), credentials_time),
          *tls::make_signing_request(key, leaf), key.public_key().to_pem(), key.to_pem()};
}

template <size_t index>
Texts der_seed() {
  const std::string pem = pem_seeds()[index];
  std::string_view text = pem;
  return {pkix::next_pem_block(text)->bytes};
}

bool read_client_hello(std::string_view bytes) {
  static const auto context =
      *http::TlsContext::server(*test_authority().issue_server("a", {{"a.test"}}, credentials_time),
                                test_authority().certificate().to_pem());
  static const auto by_name = http::TlsContext::by_server_name(
      [](const std::string& name) { return name == "a.test" ? context : nullptr; });
  http::TlsChannel channel(by_name);
  std::string plain, cipher;
  for (const std::string_view piece : pieces_of(bytes))
    if (!channel.receive(piece, plain, cipher).ok()) return false;
  require(!channel.established() && plain.empty(), "a recorded handshake cannot be replayed");
  return !cipher.empty();
}

Texts client_hello_seeds() {
  http::TlsChannel client(*http::TlsContext::client({.insecure = true, .server_name = "a.test"}));
  std::string plain, hello;
  (void)client.receive("", plain, hello);
  return {hello};
}

// The bodies of the answers of an ACME server, separated by NUL.
bool read_acme_answers(std::string_view bodies) {
  static const auto own_key = *tls::PrivateKey::generate();
  acme::Order order({"https://ca.test/", "", own_key}, {"a.test"}, own_key);
  Status status;
  while (status.ok() && !bodies.empty() && order.next_request().ok())
    status = order.receive({200, {{"replay-nonce", "n"}}, Bytes::copy(take_until(bodies, '\0'))});
  require(!order.certificate(), "a certificate for another key is refused");
  return status.message() == "the certificate is for another key";
}

Texts acme_seeds() {
  std::string bodies;
  for (const char* body :
       {R"({"newOrder":"u"})", "{}", R"({"status":"pending","authorizations":["u"]})",
        R"({"status":"pending","challenges":[{"type":"http-01","status":"pending","url":"u"}]})",
        "{}", R"({"status":"valid"})", R"({"status":"ready"})", R"({"status":"valid"})"})
    bodies += std::string(body) + '\0';
  return {bodies + test_authority().certificate().to_pem()};
}

}  // namespace

Parsers credential_parsers() {
  return {{"jwt/token", read_authorization, authorization_seeds},
          {"jwt/header", read_token_header, written({R"({"alg":"ES256","kid":"","typ":"JWT"})"})},
          {"jwt/account-claims", read_account_claims, account_claims_seeds},
          {"jwt/oidc-claims", read_provider_claims, written({provider_claims})},
          {"jwt/oidc-config", read_provider_config, written({authentication_config})},
          {"jwt/key-set", read_web_keys, web_key_seeds},
          {"x509/pem", read_pem, pem_seeds},
          {"x509/certificate", read_der_certificate, der_seed<0>},
          {"x509/request", read_der_request, der_seed<1>},
          {"x509/public-key", read_der_key, der_seed<2>},
          {"x509/client-hello", read_client_hello, client_hello_seeds},
          {"x509/acme", read_acme_answers, acme_seeds}};
}

}  // namespace shoal::fuzz
