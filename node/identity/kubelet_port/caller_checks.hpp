#pragma once
// CallerChecks asks a replica whether a caller may use the kubelet API of this worker.
// It caches permissions for a few seconds, but not refusals. While no replica answers, it allows
// only the cached requests. Thread safe; keep it in a shared_ptr.

#include <map>

#include "actors/api/access/auth/caller.hpp"
#include "node/identity/kubelet_port/ask_issuer.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::identity {

inline constexpr Duration permission_life = std::chrono::seconds(10);
// Authorized callers can fill this cache. Further permissions are checked each time.
inline constexpr size_t permissions_max = 256;

class CallerChecks : public std::enable_shared_from_this<CallerChecks> {
 public:
  // The clock must outlive all requests.
  CallerChecks(AskIssuer ask, const Clock& clock) : ask_(std::move(ask)), clock_(clock) {}

  // An error in the reply is sent to the caller.
  void check(const api::Credentials& credentials, const std::string& method,
             const std::string& path, const Reply<Done>& reply);

 private:
  void finish(const std::string& key, MonoTime asked, bool allowed);

  const AskIssuer ask_;
  const Clock& clock_;
  Mutex mutex_;
  std::map<std::string, MonoTime> valid_until_ GUARDED_BY(mutex_);  // by the hash of the question
  size_t open_ GUARDED_BY(mutex_) = 0;
};

}  // namespace shoal::identity
