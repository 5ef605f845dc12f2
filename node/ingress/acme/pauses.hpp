#pragma once
// The pauses after failed orders, and the orders of the last hour. They are stored in the
// ConfigMaps shoal-acme-pauses and shoal-acme-orders in kube-system, so that an issuer that
// restarts or moves stays within the rate limits of the server. They have no effects.

#include "node/ingress/acme/certificates.hpp"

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
// Replaces all entries, of which it keeps 10,000. Empty if nothing changes.
objects::Plan plan_pauses(const objects::View& view, const std::map<std::string, Pause>& pauses);

// When the orders of each namespace began.
using OrderTimes = std::multimap<std::string, WallTime>;
// Ignores damaged entries.
OrderTimes read_order_times(const objects::View& view);
// Replaces all entries, and keeps those of 1,000 namespaces. Empty if nothing changes.
objects::Plan plan_order_times(const objects::View& view, const OrderTimes& times);

}  // namespace shoal::acme
