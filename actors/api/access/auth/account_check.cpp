// Checks whether the objects that a service account's token refers to still exist. The messages are
// those of Kubernetes, because TokenReviews return them.

#include <algorithm>

#include "actors/api/access/auth/tokens.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view invalidated = "service account token has been invalidated";
constexpr std::string_view legacy_invalidated = "Token has been invalidated";
constexpr std::string_view attribute = "authentication.kubernetes.io/";

int64_t unix_nanoseconds(int64_t seconds) {
  constexpr int64_t latest = INT64_MAX / 1'000'000'000;
  return std::clamp<int64_t>(seconds, 0, latest) * 1'000'000'000;
}

// Returns the reason if the token cannot be used at this time, otherwise an empty text.
std::string_view check_times(const TokenClaims& claims, WallTime now) {
  const int64_t earliest = to_unix_ns(now - token_leeway);
  const int64_t latest = to_unix_ns(now + token_leeway);
  if (latest < unix_nanoseconds(claims.not_before)) return "service account token is not valid yet";
  if (claims.expires && earliest > unix_nanoseconds(claims.expires))
    return "service account token has expired";
  if (latest < unix_nanoseconds(claims.issued))
    return "service account token is issued in the future";
  return {};
}

// Whether the object was deleted some time ago and only waits for its finalizers.
bool is_deleted(const meta::ObjectMeta& metadata, WallTime now) {
  const auto& since = metadata.deletionTimestamp;
  return !since.is_zero() && since < api::Time::from_unix_ns(to_unix_ns(now - token_leeway));
}

std::string other_uid(std::string_view object, const std::string& has, std::string_view claim,
                      const std::string& claimed) {
  return std::string(object) + " UID (" + has + ") does not match " + std::string(claim) + " (" +
         claimed + ")";
}

std::string check_account(const core::ServiceAccount* account, const TokenClaims& claims,
                          WallTime now) {
  const auto& [name, uid] = claims.account;
  if (!account) return "serviceaccounts \"" + name + "\" not found";
  if (account->metadata.uid != uid)
    return other_uid("service account", account->metadata.uid, "claim", uid);
  if (is_deleted(account->metadata, now))
    return "service account " + claims.namespace_ + "/" + name + " has been deleted";
  return {};
}

// `object` is null if it does not exist.
template <class T>
std::string check_bound(const T* object, std::string_view kind, const TokenObject& claimed,
                        WallTime now) {
  if (!object) return std::string(invalidated);
  if (object->metadata.uid != claimed.uid)
    return other_uid(kind, object->metadata.uid,
                     "service account " + std::string(kind) + " ref claim", claimed.uid);
  return is_deleted(object->metadata, now) ? std::string(invalidated) : std::string();
}

std::string check_objects(const TokenClaims& claims, const objects::View& view, WallTime now) {
  const auto& namespace_ = claims.namespace_;
  const auto account = view.get<core::ServiceAccount>(namespace_, claims.account.name);
  std::string failure = check_account(account.value.get(), claims, now);
  if (failure.empty() && claims.secret) {
    const auto secret = view.get<core::Secret>(namespace_, claims.secret->name);
    failure = check_bound(secret.value.get(), "secret", *claims.secret, now);
  }
  if (failure.empty() && claims.pod) {
    const auto pod = view.get<core::Pod>(namespace_, claims.pod->name);
    failure = check_bound(pod.value.get(), "pod", *claims.pod, now);
  }
  if (failure.empty() && claims.node && !claims.pod) {
    const auto node = view.get<core::Node>("", claims.node->name);
    failure = check_bound(node.value.get(), "node", *claims.node, now);
  }
  return failure;
}

// A token that is stored in a Secret is valid as long as the Secret contains it.
std::string check_stored(const TokenClaims& claims, const objects::View& view,
                         std::string_view token) {
  constexpr std::string_view invalid_since = "kubernetes.io/legacy-token-invalid-since";
  const std::string place = claims.namespace_ + "/" + claims.account.name;
  const auto secret = view.get<core::Secret>(claims.namespace_, claims.secret->name);
  if (!secret || !secret->metadata.deletionTimestamp.is_zero())
    return std::string(legacy_invalidated);
  const auto* stored = secret->data.get("token");
  if (!stored || *stored != token) return "Token does not match server's copy";
  const auto account = view.get<core::ServiceAccount>(claims.namespace_, claims.account.name);
  if (!account) return "serviceaccounts \"" + claims.account.name + "\" not found";
  if (!account->metadata.deletionTimestamp.is_zero())
    return "ServiceAccount " + place + " has been deleted";
  if (account->metadata.uid != claims.account.uid)
    return other_uid("ServiceAccount", account->metadata.uid, "claim", claims.account.uid);
  const auto* marked = secret->metadata.labels.get(invalid_since);
  if (!marked || marked->empty()) return {};
  return "the token in secret " + claims.namespace_ + "/" + claims.secret->name +
         " for service account " + place +
         " has been marked invalid. Use tokens from the TokenRequest API or manually created "
         "secret-based tokens, or remove the '" +
         std::string(invalid_since) +
         "' label from the secret to temporarily allow use of this token";
}

// Returns the name of a claim that a token from a Secret lacks.
std::string_view missing_claim(const TokenClaims& claims) {
  if (claims.subject.empty()) return "sub";
  if (claims.namespace_.empty()) return "namespace";
  if (claims.secret->name.empty()) return "secretName";
  if (claims.account.name.empty()) return "serviceAccountName";
  return claims.account.uid.empty() ? "serviceAccountUID" : "";
}

Caller caller_of(const TokenClaims& claims) {
  const auto& namespace_ = claims.namespace_;
  Caller caller{account_user(namespace_, claims.account.name),
                claims.account.uid,
                {std::string(group_service_accounts),
                 std::string(group_service_accounts) + ":" + namespace_}};
  auto add = [&](std::string_view name, std::string value) {
    caller.extra[std::string(attribute) + std::string(name)] = {std::move(value)};
  };
  if (!claims.id.empty()) add("credential-id", "JTI=" + claims.id);
  if (claims.pod && !claims.pod->name.empty() && !claims.pod->uid.empty()) {
    add("pod-name", claims.pod->name);
    add("pod-uid", claims.pod->uid);
  }
  if (claims.node && !claims.node->name.empty()) {
    add("node-name", claims.node->name);
    if (!claims.node->uid.empty()) add("node-uid", claims.node->uid);
  }
  return caller;
}

}  // namespace

TokenAnswer check_claims(const TokenClaims& claims, const objects::View& view, WallTime now,
                         std::string_view token) {
  TokenAnswer answer;
  const bool legacy = claims.issuer == legacy_issuer;
  if (legacy) {
    if (const auto missing = missing_claim(claims); !missing.empty())
      answer.error = std::string(missing) + " claim is missing";
    else if (claims.subject != account_user(claims.namespace_, claims.account.name))
      answer.error = "sub claim is invalid";
  } else {
    answer.error = check_times(claims, now);
  }
  if (!answer.error.empty()) return answer;
  answer.error = legacy ? check_stored(claims, view, token) : check_objects(claims, view, now);
  answer.from_state = !answer.error.empty();
  if (answer.error.empty()) answer.caller = caller_of(claims);
  return answer;
}

}  // namespace shoal::api
