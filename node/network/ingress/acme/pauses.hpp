#pragma once
// The pauses after failed orders. They are stored in the ConfigMap kube-system/shoal-acme-pauses,
// so that an issuer that restarts or moves stays within the rate limits of the server. These
// functions have no effects.

#include "node/network/ingress/acme/certificates.hpp"

namespace shoal::acme {

struct Pause {
  WallTime until{};
  Duration backoff{};
};

// The key changes with everything that justifies another attempt at once.
std::string pause_key(const Wanted& wanted, const Config& config, Revision of_secret);
// Returns nothing for a missing or damaged entry. The pause ends within backoff_max from `now`,
// even if a node with a wrong clock has stored it.
std::optional<Pause> read_pause(const objects::View& view, const std::string& key, WallTime now);
// Replaces all entries, and keeps at most 10,000. The plan is empty if nothing changes.
objects::Plan plan_pauses(const objects::View& view, const std::map<std::string, Pause>& pauses);

}  // namespace shoal::acme
