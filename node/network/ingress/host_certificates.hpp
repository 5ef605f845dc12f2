#pragma once
// HostCertificates provides the certificates of all hosts with TLS. It checks those in Secrets, and
// issues the missing ones, so that HAProxy never gets the key of an authority.

#include "actors/cluster/rules/check.hpp"
#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/certificate.hpp"
#include "node/network/ingress/haproxy/certificate_list.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::network {

class HostCertificates {
 public:
  // Reads only Secrets that have changed. A broken update of a Secret does not replace a
  // certificate that works. Issues a certificate anew after a day. `authority` may be missing.
  haproxy::CertificateList list(const objects::View& view, const routing::Hosts& hosts,
                                const std::optional<tls::KeyPair>& authority, WallTime now);
  // Names the Secrets of the last list whose certificates expire soon.
  cluster::Check check_expiry(WallTime now) const;

 private:
  struct Entry {
    Revision revision;  // of the Secret
    WallTime issued{};
    std::string pem;
    std::optional<WallTime> expires;  // only for a certificate from a Secret
  };

  std::string authority_;                 // the authority that has issued the entries
  std::map<std::string, Entry> entries_;  // by the key of the Secret, or by the hosts
};

// The certificate authority for hosts without a Secret of their own. Tenants choose these hosts, so
// it must not be the authority that clients trust for the API. All nodes share it through the
// Secret kube-system/shoal-ingress-ca, which an administrator may replace.

// Returns the certificate and the key in the Secret, unchecked; nothing if it does not exist.
std::optional<tls::KeyPair> read_ingress_authority(const objects::View& view);

// Creates the Secret with a new random key. The plan is empty while its namespace is missing.
Result<objects::Plan> plan_ingress_authority(const objects::View& view, WallTime now);

}  // namespace shoal::network
