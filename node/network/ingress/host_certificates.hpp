#pragma once
// HostCertificates provides the certificates of all hosts with TLS. It checks those in Secrets, and
// issues the missing ones, so that HAProxy never gets the key of an authority.

#include "actors/net/tls/certificate.hpp"
#include "node/network/ingress/haproxy/certificate_list.hpp"

namespace shoal::network {

class HostCertificates {
 public:
  // Reads only Secrets that have changed. A broken update of a Secret does not replace a
  // certificate that works. Issues a certificate anew after a day. `authority` may be missing.
  haproxy::CertificateList list(const objects::View& view, const routing::Hosts& hosts,
                                const std::optional<tls::KeyPair>& authority, WallTime now);

 private:
  struct Entry {
    Revision revision;  // of the Secret
    WallTime issued{};
    std::string pem;
  };

  std::string authority_;                 // the authority that has issued the entries
  std::map<std::string, Entry> entries_;  // by the key of the Secret, or by the hosts
};

}  // namespace shoal::network
