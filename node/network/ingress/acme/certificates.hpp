#pragma once
// Decides which certificates the cluster needs from its ACME server, and when. These functions have
// no effects.

#include "actors/controllers/framework/event_aggregator.hpp"
#include "actors/net/tls/certificate.hpp"
#include "actors/routing/hosts.hpp"

namespace shoal::acme {

// The ConfigMap kube-system/shoal-acme.
struct Config {
  std::string directory, email, ca_pem;
  bool operator==(const Config&) const = default;
};
Result<Config> read_config(const objects::View& view);

// The key is in the Secret kube-system/shoal-acme. Code::not_found: that does not exist.
Result<tls::PrivateKey> read_account_key(const objects::View& view);
objects::Plan plan_account(const tls::PrivateKey& key);

// One certificate for all hosts that name the same Secret.
struct Wanted {
  std::string namespace_, secret;
  std::vector<std::string> hosts;  // sorted
  controllers::About object;       // gets the Events
  Status problem;                  // why it cannot be ordered
};
// The keys identify the certificates.
std::map<std::string, Wanted> wanted_certificates(const routing::Hosts& hosts);

// Returns when the Secret needs a new certificate: after two thirds of its validity, or at once if
// it is missing, damaged, or for other hosts or another server. Code::conflict: the issuer has not
// created the Secret, and must not change it.
Result<WallTime> renewal_time(const objects::View& view, const Wanted& wanted,
                              const Config& config);
// The plan is empty if the Secret already has this certificate.
Result<objects::Plan> plan_secret(const objects::View& view, const Wanted& wanted,
                                  const Config& config, const tls::KeyPair& issued);

inline constexpr Duration backoff_max = 6h;
// Doubles the pause after each failure. Servers allow only a few failed orders per hour.
Duration next_order_backoff(Duration previous, bool order_was_placed);

// The pauses after failed orders. They are stored in the ConfigMap kube-system/shoal-acme-pauses,
// so that an issuer that restarts or moves stays within the rate limits of the server. These
// functions have no effects.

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
