#pragma once
// RunLock lets one run at a time use a cluster. It is the Lease kube-system/shoal-chaos, which a
// thread renews every second. The Lease expires when it stays unchanged for ten seconds while the
// cluster answers, so no two clocks are compared.

#include <functional>
#include <memory>
#include <thread>

#include "tools/chaos/workload/connections.hpp"

namespace shoal::chaos {

using ProgressCallback = std::function<void(const std::string&)>;

class RunLock {
 public:
  // Waits until it knows whether another holder is alive. `holder` must be unique. `on_lost` is
  // called on the lock's thread if somebody takes or deletes the Lease. Errors: conflict if another
  // run is active, forbidden, unavailable.
  static Result<std::unique_ptr<RunLock>> acquire(Connections& connections,
                                                  const std::string& holder,
                                                  const ProgressCallback& say,
                                                  std::stop_token interrupt,
                                                  std::function<void()> on_lost = {});
  // Also returns false if the cluster does not answer.
  static bool exists(Connections& connections);

  // Only for acquire(): the Lease must already name `holder`.
  RunLock(Connections& connections, std::string holder, std::function<void()> on_lost);
  // Tries for some seconds to delete the Lease.
  ~RunLock();

 private:
  void renew_until(const std::stop_token& stop);

  Connections& connections_;
  std::string holder_;             // the holderIdentity of the Lease
  std::function<void()> on_lost_;  // may be empty
  std::jthread renewer_;
};

// Returns "USER@HOST, pid 123, run ID".
std::string lock_holder(const std::string& run);

}  // namespace shoal::chaos
