#pragma once
// While a cluster has NetworkPolicies, a node drops the packets of a pod until the rules of that
// pod are in place. PolicyGate tells the actors of pods when that has happened, so that their
// containers do not lose their first packets. It survives restarts of actors. Thread safe.

#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <utility>

#include "schema/base/ids.hpp"

namespace shoal::agent {

class PolicyGate {
 public:
  // Call this when the kernel has new rules. `connected` has the addresses of the pods they cover.
  void update(bool has_policies, std::map<Uid, std::string> connected) {
    std::lock_guard lock(mutex_);
    has_policies_ = has_policies;
    connected_ = std::move(connected);
    for (const auto& [pod, notify] : std::exchange(waiting_, {})) notify();
  }

  // `policies_exist` is what the caller's view says, which may be newer than the rules. If the
  // result is false, `notify` is called after the next update. It must only send a message.
  bool is_open(const Uid& pod, const std::string& ip, bool policies_exist,
               std::function<void()> notify) {
    std::lock_guard lock(mutex_);
    if (!policies_exist && !has_policies_) return true;
    if (const auto at = connected_.find(pod); at != connected_.end() && at->second == ip)
      return true;
    waiting_[pod] = std::move(notify);
    return false;
  }

 private:
  std::mutex mutex_;
  bool has_policies_ = false;
  std::map<Uid, std::string> connected_;
  std::map<Uid, std::function<void()>> waiting_;
};

}  // namespace shoal::agent
