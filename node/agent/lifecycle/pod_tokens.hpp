#pragma once
// PodTokens remembers the service account tokens in the volumes of one pod. A volume that is
// written again for another reason keeps its tokens. Pure; used by one thread.

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::agent {

struct VolumeToken {
  std::string text;
  WallTime expires{};
};

class PodTokens {
 public:
  using Issue = std::function<Result<VolumeToken>()>;

  // Forgets all tokens if another key signs them now (api::Tokens::signing_key_id).
  void see_signing_key(const std::string& id) {
    if (signing_key_id_ != id) {
      signing_key_id_ = id;
      cached_.clear();
    }
  }
  // Returns the token for an audience and a lifetime in seconds. Calls `issue` if there is none, or
  // if it is due to be replaced.
  Result<std::string> get(const std::string& audience, int64_t seconds, WallTime now,
                          const Issue& issue);
  // Returns the time until the first token has to be replaced, which is long before it expires.
  // Zero: now. Nothing: there are no tokens.
  std::optional<Duration> until_renewal(WallTime now) const;

 private:
  struct CachedToken {
    std::string text;
    WallTime issued{}, renew{};
    Duration until_renewal(WallTime now) const;
  };
  std::map<std::pair<std::string, int64_t>, CachedToken> cached_;
  std::string signing_key_id_;
};

}  // namespace shoal::agent
