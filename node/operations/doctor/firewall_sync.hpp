#pragma once
// The Sync `firewall`.

#include "node/operations/doctor/doctor.hpp"

namespace shoal::doctor {

// A path with a small MTU can keep nodes from electing a leader until they have measured it.
inline constexpr Duration leader_wait_max = std::chrono::seconds(2);

// `closed` gets the firewalls that drop by default and lack shoal's rule.
node::SyncSpec firewall_sync(const DoctorSetup& setup, std::shared_ptr<SharedFindings> closed);

}  // namespace shoal::doctor
