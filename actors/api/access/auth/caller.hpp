#pragma once
// Caller is the authenticated user of a request. authenticate() derives it from the client
// certificate or token. Pure: TLS has already verified the certificate, and the function that
// checks tokens is an argument. Whether the user may do something is decided in ../authorization.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/status.hpp"

namespace shoal::api {

struct Caller {
  std::string user;
  std::string uid;
  std::vector<std::string> groups;
  // Further attributes from the authenticator, for example the pod that uses a token.
  std::map<std::string, std::vector<std::string>> extra = {};
  bool in_group(std::string_view group) const;
};

inline constexpr std::string_view group_masters = "system:masters";
inline constexpr std::string_view group_nodes = "system:nodes";
inline constexpr std::string_view group_authenticated = "system:authenticated";
inline constexpr std::string_view group_unauthenticated = "system:unauthenticated";
inline constexpr std::string_view group_service_accounts = "system:serviceaccounts";

// The credentials of a request, before they are checked.
struct Credentials {
  std::string certificate_user;  // empty if there is no verified client certificate
  std::vector<std::string> certificate_groups;
  std::string authorization;       // the header as sent; empty if there is none
  bool wrong_certificate = false;  // there is a client certificate, and it was not accepted
};

// The result of checking a bearer token.
struct TokenAnswer {
  std::optional<Caller> caller;        // the token's user; nothing if it is not valid
  std::vector<std::string> audiences;  // the requested audiences that the token is meant for
  std::string error;                   // why it is not valid; may be empty
  // The token was refused because of the replicated state. A newer state may accept it.
  bool from_state = false;
};
using TokenCheck = std::function<TokenAnswer(std::string_view token)>;

struct Authentication {
  Status status;  // unauthorized if a credential was sent and is wrong
  Caller caller;
  bool from_state = false;  // see TokenAnswer
};
// A certificate takes precedence over a token. Without either, the user is system:anonymous.
Authentication authenticate(const Credentials& credentials, const TokenCheck& check_token);

// Returns the token of an Authorization header, or an empty text if it has none. The scheme may be
// written in any case.
std::string_view bearer_token(std::string_view header);

}  // namespace shoal::api
