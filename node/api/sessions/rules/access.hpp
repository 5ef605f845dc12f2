#pragma once
// A session outlasts the request that opened it, so its permission is checked periodically.
// Pure.

#include <optional>
#include <string>

#include "actors/api/access/auth/tokens.hpp"
#include "actors/controllers/external/external.capnp.hpp"

namespace shoal::sessions {

// The maximum lifetime of a session whose credentials cannot be checked again: a client
// certificate, a token of another issuer, or impersonation.
inline constexpr Duration unchecked_session_max = std::chrono::hours(1);

struct Access {
  api::Caller caller;
  std::string token;  // empty unless this cluster has signed it; secret
  WallTime until = WallTime::max();
};

// `token` is the bearer token with which the request was authenticated, if any. `not_after` is the
// expiry time of its client certificate.
Access access_of(api::Caller caller, std::string_view token, WallTime not_after,
                 const api::Tokens& tokens, WallTime now);

// Replaces the session's token if the new one is valid for the same user. It never extends `until`.
void renew_token(Access& access, const std::string& token, const objects::View& view,
                 const api::Tokens& tokens, WallTime now);

// Returns why the session must end: ControllerDeleted, Unauthorized, Forbidden or SessionExpired.
std::optional<external::Goodbye> check_access(const Access& access, const std::string& controller,
                                              const objects::View& view, const api::Tokens& tokens,
                                              WallTime now);

}  // namespace shoal::sessions
