#pragma once
// Checks bearer tokens, and issues service account tokens. Pure: the functions that need keys or a
// cache are passed in (see actors/api/token_keys).

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/auth/token_claims.hpp"
#include "schema/base/random.hpp"
#include "schema/base/time.hpp"
#include "storage/objects/view.hpp"

namespace shoal::core {
struct Pod;
struct ServiceAccount;
}  // namespace shoal::core

namespace shoal::api {

struct CertificateParameters;

// The documents with which relying parties verify tokens themselves: the OpenID configuration and
// the JSON Web Key Set. Empty: the first issuer is not an https URL.
struct OpenIdDocuments {
  std::string configuration, key_set;
};

// How this cluster issues and checks tokens, and issues certificates for users. Thread safe. The
// functions use the keys that are current when they are called. All nodes must have the same keys,
// issuers and audiences.
struct Tokens {
  // Accepted issuers of service account tokens. New tokens name the first one.
  std::vector<std::string> issuers;
  // The audiences of the API server. Tokens for others are refused.
  std::vector<std::string> audiences;
  // Returns the token with these claims.
  std::function<Result<std::string>(const std::string& claims_json)> sign;
  // Returns the claims of a token that was signed with one of the cluster's keys. Returns not_found
  // if another issuer has made it, and unauthorized if the signature is wrong.
  std::function<Result<std::shared_ptr<const TokenClaims>>(std::string_view token)> verify;
  // Finds the user of a static token. Null: there are none.
  std::function<std::optional<Caller>(std::string_view token)> find_static;
  // Returns the certificate as PEM. Null: this node has no authority.
  std::function<Result<std::string>(const CertificateParameters& parameters)> sign_certificate;
  std::function<OpenIdDocuments()> documents = [] { return OpenIdDocuments(); };
  // Identifies the key that signs. When it changes, earlier tokens are about to become invalid.
  std::function<std::string()> signing_key_id = [] { return std::string(); };
};

// The clocks of two machines may differ by this much.
inline constexpr shoal::Duration token_leeway = std::chrono::minutes(1);

// Authenticates a token. It must be meant for at least one of `audiences`, or for the API server if
// `audiences` is empty.
TokenAnswer check_token(const Tokens& tokens, const objects::View& view, WallTime now,
                        std::string_view token, const std::vector<std::string>& audiences = {});

// The part of check_token() for claims whose signature was verified. `token` is the whole token.
TokenAnswer check_claims(const TokenClaims& claims, const objects::View& view, WallTime now,
                         std::string_view token);

// The subject and the purpose of a new token.
struct TokenParameters {
  const core::ServiceAccount& account;
  std::optional<TokenObject> pod, secret, node;  // see TokenClaims
  std::vector<std::string> audiences;            // empty: those of the API server
  int64_t seconds = 3600;                        // the requested lifetime
};
struct IssuedToken {
  std::string token;
  WallTime expires{};  // when it should be replaced at the latest; it may be valid for longer
};
Result<IssuedToken> issue_token(const Tokens& tokens, const TokenParameters& parameters,
                                WallTime now, Seed seed);

// Issues a token that does not expire, to be stored in a Secret of the account's namespace.
Result<std::string> issue_secret_token(const Tokens& tokens, const core::ServiceAccount& account,
                                       const std::string& secret);

// Binds the token to the pod, so that it becomes invalid when the pod is deleted. The token also
// names the pod's node.
void bind_to_pod(const objects::View& view, const core::Pod& pod, TokenParameters& parameters);
// Issues a token for a volume of a pod. With an empty audience, it is for the API server. Returns
// not_found if the service account does not exist.
Result<IssuedToken> issue_pod_token(const Tokens& tokens, const objects::View& view,
                                    const core::Pod& pod, const std::string& audience,
                                    int64_t seconds, WallTime now, Seed seed);

// Bootstrap tokens: short-lived tokens with which new machines send their first requests. Each is a
// Secret bootstrap-token-ID in kube-system, as in Kubernetes.

// Whether the text has the form of a bootstrap token: ID.SECRET.
bool is_bootstrap_token(std::string_view token);

// Returns nothing if there is no valid Secret for the token.
std::optional<Caller> find_bootstrap_user(const objects::View& view, WallTime now,
                                          std::string_view token);

}  // namespace shoal::api
