#pragma once
// ExternalTokens checks tokens that this cluster has not issued. To do so, it may have to ask other
// servers. Thread safe.

#include <functional>
#include <string>

#include "actors/api/access/auth/caller.hpp"

namespace shoal::api {

// The TokenAnswer::error of a token that was not checked. It may be valid, so the status is 429.
inline constexpr char too_many_tokens[] = "too many tokens are waiting to be checked; try again";

class ExternalTokens {
 public:
  using Done = std::function<void(TokenAnswer)>;

  virtual ~ExternalTokens() = default;
  // Calls `done` exactly once: before this function returns, or later on another thread. If too
  // many checks are under way, the `client` with the most, such as an IP address, loses one.
  virtual void check(const std::string& token, const std::string& client, Done done) = 0;
  // Ends all checks that are under way. Afterwards, no token is accepted.
  virtual void close() = 0;
};

}  // namespace shoal::api
