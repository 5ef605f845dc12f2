#include "node/api/sessions/rules/access.hpp"

#include "actors/api/access/authorization/controller_session.hpp"
#include "schema/kinds/external/controller.hpp"

namespace shoal::sessions {

Access access_of(api::Caller caller, std::string_view token, WallTime not_after,
                 const api::Tokens& tokens, WallTime now) {
  Access access{std::move(caller), "", std::min<WallTime>(not_after, now + unchecked_session_max)};
  if (token.empty()) return access;
  const auto claims = tokens.verify(token);
  if (!claims.ok()) return access;
  access.token = token;
  if ((*claims)->subject == access.caller.user) access.until = WallTime::max();
  return access;
}

void renew_token(Access& access, const std::string& token, const objects::View& view,
                 const api::Tokens& tokens, WallTime now) {
  if (token.empty() || token == access.token || access.until != WallTime::max()) return;
  const auto answer = api::check_token(tokens, view, now, token);
  if (answer.caller && answer.caller->user == access.caller.user) access.token = token;
}

std::optional<external::Goodbye> check_access(const Access& access, const std::string& controller,
                                              const objects::View& view, const api::Tokens& tokens,
                                              WallTime now) {
  using external::Goodbye;
  const Status allowed = api::check_controller_session(view, access.caller, controller);
  if (!allowed.ok() && !view.get<external::Controller>("", controller))
    return Goodbye{"ControllerDeleted", "the Controller " + controller + " was deleted", true};
  if (!allowed.ok()) return Goodbye{"Forbidden", allowed.message(), true};
  if (now >= access.until)
    return Goodbye{"SessionExpired", "the credentials must be checked again; reconnect", true};
  if (access.token.empty()) return std::nullopt;
  const auto answer = api::check_token(tokens, view, now, access.token);
  if (answer.caller) return std::nullopt;
  return Goodbye{"Unauthorized",
                 "the token is no longer valid" + (answer.error.empty() ? "" : ": " + answer.error),
                 true};
}

}  // namespace shoal::sessions
