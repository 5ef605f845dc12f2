#include "actors/api/access/auth/token_claims.hpp"

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view legacy_namespace = "kubernetes.io/serviceaccount/namespace";
constexpr std::string_view legacy_secret = "kubernetes.io/serviceaccount/secret.name";
constexpr std::string_view legacy_account = "kubernetes.io/serviceaccount/service-account.name";
constexpr std::string_view legacy_account_uid = "kubernetes.io/serviceaccount/service-account.uid";
constexpr std::string_view private_claims = "kubernetes.io";

void put_text(json::Writer& out, std::string_view key, const std::string& value) {
  if (value.empty()) return;
  out.plain_key(key);
  out.text(value);
}

void put_time(json::Writer& out, std::string_view key, int64_t seconds) {
  if (!seconds) return;
  out.plain_key(key);
  out.integer(seconds);
}

void put_token_object(json::Writer& out, std::string_view key,
                      const std::optional<TokenObject>& object) {
  if (!object) return;
  out.plain_key(key);
  out.begin_object();
  put_text(out, "name", object->name);
  put_text(out, "uid", object->uid);
  out.end_object();
}

void put_private_claims(json::Writer& out, const TokenClaims& claims) {
  out.plain_key(private_claims);
  out.begin_object();
  put_text(out, "namespace", claims.namespace_);
  put_token_object(out, "node", claims.node);
  put_token_object(out, "pod", claims.pod);
  put_token_object(out, "secret", claims.secret);
  put_token_object(out, "serviceaccount", claims.account);
  put_time(out, "warnafter", claims.warn_after);
  out.end_object();
}

void put_legacy_claims(json::Writer& out, const TokenClaims& claims) {
  put_text(out, legacy_namespace, claims.namespace_);
  if (claims.secret) put_text(out, legacy_secret, claims.secret->name);
  put_text(out, legacy_account, claims.account.name);
  put_text(out, legacy_account_uid, claims.account.uid);
}

// Other programs may write times with a fraction.
int64_t time_at(const json::Value& object, std::string_view key) {
  const json::Value* value = object.find(key);
  if (!value) return 0;
  if (value->is_integer()) return value->integer();
  constexpr double latest = 253402300799;  // the year 9999
  if (value->kind() != json::Kind::number || !(value->number() > 0)) return 0;
  return static_cast<int64_t>(std::min(value->number(), latest));
}

std::optional<TokenObject> object_at(const json::Value& claims, std::string_view key) {
  const json::Value* value = claims.find(key);
  if (!value || !value->is_object()) return std::nullopt;
  return TokenObject{json::text_at(*value, "name"), json::text_at(*value, "uid")};
}

// One audience may be written without a list.
std::vector<std::string> audiences_of(const json::Value& claims) {
  std::vector<std::string> audiences;
  const json::Value* value = claims.find("aud");
  if (value && value->is_text()) audiences.push_back(value->text());
  if (!value || !value->is_array()) return audiences;
  for (const json::Value& each : value->elements()) audiences.emplace_back(each.text_or_empty());
  return audiences;
}

}  // namespace

std::string print_claims(const TokenClaims& claims) {
  json::Writer out;
  out.begin_object();
  if (!claims.audiences.empty()) {
    out.plain_key("aud");
    out.begin_array();
    for (const auto& audience : claims.audiences) out.text(audience);
    out.end_array();
  }
  put_time(out, "exp", claims.expires);
  put_time(out, "iat", claims.issued);
  put_text(out, "iss", claims.issuer);
  put_text(out, "jti", claims.id);
  if (claims.issuer == legacy_issuer)
    put_legacy_claims(out, claims);
  else
    put_private_claims(out, claims);
  put_time(out, "nbf", claims.not_before);
  put_text(out, "sub", claims.subject);
  out.end_object();
  return out.take();
}

Result<TokenClaims> read_claims(std::string_view json) {
  constexpr size_t depth_max = 16;
  const auto read = json::parse(json, {.depth_max = depth_max});
  if (!read.ok() || !read->is_object())
    return Status(Code::unauthorized, "the claims of the token are not a JSON object");
  TokenClaims claims;
  claims.issuer = json::text_at(*read, "iss");
  claims.subject = json::text_at(*read, "sub");
  claims.id = json::text_at(*read, "jti");
  claims.audiences = audiences_of(*read);
  claims.issued = time_at(*read, "iat");
  claims.not_before = time_at(*read, "nbf");
  claims.expires = time_at(*read, "exp");
  if (claims.issuer == legacy_issuer) {
    claims.namespace_ = json::text_at(*read, legacy_namespace);
    claims.account = {json::text_at(*read, legacy_account),
                      json::text_at(*read, legacy_account_uid)};
    claims.secret = TokenObject{json::text_at(*read, legacy_secret), ""};
  } else if (const json::Value* own = read->find(private_claims)) {
    claims.namespace_ = json::text_at(*own, "namespace");
    claims.account = object_at(*own, "serviceaccount").value_or(TokenObject{});
    claims.pod = object_at(*own, "pod");
    claims.secret = object_at(*own, "secret");
    claims.node = object_at(*own, "node");
    claims.warn_after = time_at(*own, "warnafter");
  }
  return claims;
}

std::optional<Account> account_of(std::string_view user) {
  constexpr std::string_view account_prefix = "system:serviceaccount:";
  if (!user.starts_with(account_prefix)) return std::nullopt;
  user.remove_prefix(account_prefix.size());
  const auto colon = user.find(':');
  if (colon == user.npos || colon == 0 || colon + 1 == user.size()) return std::nullopt;
  if (user.find(':', colon + 1) != user.npos) return std::nullopt;
  return Account{std::string(user.substr(0, colon)), std::string(user.substr(colon + 1))};
}

std::string account_user(std::string_view namespace_, std::string_view name) {
  return "system:serviceaccount:" + std::string(namespace_) + ":" + std::string(name);
}

}  // namespace shoal::api
