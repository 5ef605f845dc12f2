#pragma once
// The Sync `firewall`.

#include "node/doctor/doctor.hpp"
#include "node/doctor/rules/finding.hpp"

namespace shoal::doctor {

// A narrow path can keep nodes from electing a leader until they have measured it.
inline constexpr Duration leader_wait_max = std::chrono::seconds(2);

// The firewalls that drop by default and lack shoal's rule. Thread safe.
class ClosedFirewalls {
 public:
  Findings get() const {
    const std::lock_guard lock(mutex_);
    return findings_;
  }
  void set(Findings findings) {
    const std::lock_guard lock(mutex_);
    findings_ = std::move(findings);
  }

 private:
  mutable std::mutex mutex_;
  Findings findings_;
};

node::SyncSpec firewall_sync(const DoctorSetup& setup, std::shared_ptr<ClosedFirewalls> closed);

}  // namespace shoal::doctor
