#pragma once
// Access says who may use a rule. The annotations of an Ingress set it. Pure.

#include <optional>
#include <string>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::objects {
class View;
}

namespace shoal::routing {

struct BasicAuth {
  std::string secret_namespace, secret;
  bool key_for_each_user = false;  // otherwise, the key "auth" holds an htpasswd file
  std::string realm;               // printable ASCII without quotes and backslashes
};

// The checks apply in the order of the members, and before a redirect of the rule.
struct Access {
  std::string ingress;  // namespace/name
  bool closed = false;  // every request gets status 503
  // Valid IPv4 or IPv6 addresses or CIDR ranges. Other clients get status 403.
  std::vector<std::string> denied, allowed;  // an empty `allowed` allows all
  // For each client address, Ingress and node; 0: no limit. Further requests get status 503.
  int64_t requests_per_second = 0, requests_per_minute = 0, concurrent_requests = 0;
  int64_t burst = 5;                    // a client may send this many times its rate at once
  std::optional<BasicAuth> basic_auth;  // without a valid password: status 401
  bool address_or_password = false;     // a client needs only one of `allowed` and `basic_auth`
};

struct User {
  std::string name;  // letters, digits and "._@+-"
  std::string hash;  // letters, digits and "./$=+{}"; cheap enough to check for each request
};

// Returns at least one user. After an error, the caller must treat the rule as closed.
Result<std::vector<User>> read_users(const objects::View& view, const BasicAuth& auth);

}  // namespace shoal::routing
