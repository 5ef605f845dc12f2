#include "actors/api/access/auth/tokens.hpp"

#include "actors/api/access/request/errors.hpp"
#include "schema/base/contains.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::api {
namespace {

using Audiences = std::vector<std::string>;

// Pods get tokens with this lifetime by default. Programs that read them only once still work:
// their tokens are valid for longer than clients are told.
constexpr int64_t extended_seconds = 3607;
constexpr int64_t extended_life_seconds = 365 * 24 * 3600;

Audiences common(const Audiences& wanted, const Audiences& offered) {
  Audiences both;
  for (const auto& audience : wanted)
    if (contains(offered, audience)) both.push_back(audience);
  return both;
}

std::string quoted_audiences(const Audiences& audiences) {
  std::string out = "[";
  for (const auto& audience : audiences) {
    if (out.size() > 1) out += ' ';
    out += '"' + audience + '"';
  }
  return out + "]";
}

TokenAnswer refused(std::string why) {
  return {.caller = {}, .audiences = {}, .error = std::move(why)};
}

TokenAnswer check_account_token(const Tokens& tokens, const objects::View& view, WallTime now,
                                std::string_view token, const Audiences& wanted) {
  const auto claims = tokens.verify(token);
  if (!claims.ok())
    return refused(claims.status().code() == Code::not_found ? "" : claims.status().message());
  const Audiences& offered = (*claims)->audiences.empty() ? tokens.audiences : (*claims)->audiences;
  auto audiences = common(wanted, offered);
  if (audiences.empty())
    return refused("token audiences " + quoted_audiences(offered) +
                   " is invalid for the target audiences " + quoted_audiences(wanted));
  auto answer = check_claims(**claims, view, now, token);
  if (answer.caller) answer.audiences = std::move(audiences);
  return answer;
}

}  // namespace

TokenAnswer check_token(const Tokens& tokens, const objects::View& view, WallTime now,
                        std::string_view token, const Audiences& audiences) {
  const Audiences& wanted = audiences.empty() ? tokens.audiences : audiences;
  // Only tokens of service accounts name their audience. All others are meant for the API server.
  const auto own = common(wanted, tokens.audiences);
  if (tokens.find_static && !own.empty())
    if (auto caller = tokens.find_static(token))
      return {.caller = std::move(caller), .audiences = own, .error = {}};
  if (is_bootstrap_token(token) && !own.empty()) {
    if (auto caller = find_bootstrap_user(view, now, token))
      return {.caller = std::move(caller), .audiences = own, .error = {}};
    return {.caller = {}, .audiences = {}, .error = "invalid bearer token", .from_state = true};
  }
  auto answer = check_account_token(tokens, view, now, token, wanted);
  if (!answer.caller && answer.error.empty()) answer.error = "invalid bearer token";
  return answer;
}

Result<IssuedToken> issue_token(const Tokens& tokens, const TokenParameters& parameters,
                                WallTime now, Seed seed) {
  const auto& account = parameters.account.metadata;
  TokenClaims claims;
  claims.issuer = tokens.issuers.front();
  claims.subject = account_user(account.namespace_, account.name);
  claims.id = Random(seed).uuid();
  claims.audiences = parameters.audiences.empty() ? tokens.audiences : parameters.audiences;
  claims.issued = claims.not_before = unix_seconds(now);
  claims.expires = claims.issued + parameters.seconds;
  claims.namespace_ = account.namespace_;
  claims.account = {account.name, account.uid};
  claims.pod = parameters.pod;
  claims.secret = parameters.secret;
  claims.node = parameters.node;
  const bool for_api = common(claims.audiences, tokens.audiences) == claims.audiences;
  if (parameters.pod && for_api && parameters.seconds == extended_seconds) {
    claims.warn_after = claims.expires;
    claims.expires = claims.issued + extended_life_seconds;
  }
  SHOAL_ASSIGN(auto token, tokens.sign(print_claims(claims)));
  return IssuedToken{std::move(token), now + std::chrono::seconds(parameters.seconds)};
}

Result<std::string> issue_secret_token(const Tokens& tokens, const core::ServiceAccount& account,
                                       const std::string& secret) {
  const auto& metadata = account.metadata;
  TokenClaims claims;
  claims.issuer = legacy_issuer;
  claims.subject = account_user(metadata.namespace_, metadata.name);
  claims.namespace_ = metadata.namespace_;
  claims.account = {metadata.name, metadata.uid};
  claims.secret = TokenObject{secret, ""};
  return tokens.sign(print_claims(claims));
}

void bind_to_pod(const objects::View& view, const core::Pod& pod, TokenParameters& parameters) {
  parameters.pod = TokenObject{pod.metadata.name, pod.metadata.uid};
  if (pod.spec.nodeName.empty()) return;
  const auto node = view.get<core::Node>("", pod.spec.nodeName);
  parameters.node = TokenObject{pod.spec.nodeName, node ? node->metadata.uid : std::string()};
}

Result<IssuedToken> issue_pod_token(const Tokens& tokens, const objects::View& view,
                                    const core::Pod& pod, const std::string& audience,
                                    int64_t seconds, WallTime now, Seed seed) {
  const auto& name = pod.spec.serviceAccountName;
  const auto account = view.get<core::ServiceAccount>(pod.metadata.namespace_, name);
  if (!account) return not_found({"", "serviceaccounts", ""}, name);
  TokenParameters parameters{.account = *account, .seconds = seconds};
  if (!audience.empty()) parameters.audiences = {audience};
  bind_to_pod(view, pod, parameters);
  return issue_token(tokens, parameters, now, seed);
}

}  // namespace shoal::api
