#pragma once
// While a cluster has NetworkPolicies, a node drops the packets of a pod until the rules of that
// pod are in place. PolicyGate tells the actors of pods when that has happened, so that their
// containers do not lose their first packets. It survives restarts of actors. It has a lock,
// because a Sync calls update() from a thread of the blocking pool.

#include <map>
#include <string>
#include <utility>

#include "node/agent/parts/pod.capnp.hpp"
#include "schema/actor/ref.hpp"
#include "schema/base/ids.hpp"
#include "schema/base/mutex.hpp"

namespace shoal::agent {

class PolicyGate {
 public:
  // Call this when the kernel has new rules. `connected` has the addresses of the pods they cover.
  void update(bool has_policies, std::map<Uid, std::string> connected) {
    Lock lock(mutex_);
    has_policies_ = has_policies;
    connected_ = std::move(connected);
    for (const auto& [pod, actor] : std::exchange(waiting_, {})) (void)actor.send(ReconcilePod{});
  }

  // `policies_exist` is what the caller's view says, which may be newer than the rules. If the
  // result is false, the pod's actor is notified after the next update.
  bool is_open(const Uid& pod, const std::string& ip, bool policies_exist, Ref<PodMail> actor) {
    Lock lock(mutex_);
    if (!policies_exist && !has_policies_) return true;
    if (const auto at = connected_.find(pod); at != connected_.end() && at->second == ip)
      return true;
    waiting_[pod] = std::move(actor);
    return false;
  }

 private:
  Mutex mutex_;
  bool has_policies_ GUARDED_BY(mutex_) = false;
  std::map<Uid, std::string> connected_ GUARDED_BY(mutex_);
  std::map<Uid, Ref<PodMail>> waiting_ GUARDED_BY(mutex_);
};

}  // namespace shoal::agent
