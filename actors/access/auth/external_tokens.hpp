#pragma once
// ExternalTokens checks tokens that this cluster has not issued. To do so, it may have to ask other
// servers. Thread safe.

#include <functional>
#include <string>

#include "actors/access/auth/caller.hpp"

namespace shoal::api {

class ExternalTokens {
 public:
  using Done = std::function<void(TokenAnswer)>;

  virtual ~ExternalTokens() = default;
  // Calls `done` exactly once: before this function returns, or later on another thread.
  virtual void check(const std::string& token, Done done) = 0;
  // Ends all checks that are under way. Afterwards, no token is accepted.
  virtual void close() = 0;
};

}  // namespace shoal::api
