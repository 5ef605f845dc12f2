#pragma once
// The certificate authority for hosts without a Secret of their own. Tenants choose these hosts, so
// it must not be the authority that clients trust for the API. All nodes share it through the
// Secret kube-system/shoal-ingress-ca, which an administrator may replace.

#include "actors/net/tls/authority.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::network {

// Returns the certificate and the key in the Secret, unchecked; nothing if it does not exist.
std::optional<tls::KeyPair> read_ingress_authority(const objects::View& view);

// Creates the Secret with a new random key. The plan is empty while its namespace is missing.
Result<objects::Plan> plan_ingress_authority(const objects::View& view, WallTime now);

}  // namespace shoal::network
