#pragma once
// Identity describes the owner of a verified client certificate. As in Kubernetes, the common name
// is the user and each organization is a group. A plain value.

#include <string>
#include <vector>

#include "schema/base/time.hpp"

namespace shoal::tls {

struct Identity {
  std::string common_name;                 // the user
  std::vector<std::string> organizations;  // the groups, in the order of the certificate
  std::string serial;                      // lower-case hex
  WallTime not_after{};
  // Fingerprints of the authorities in the verified chain. Only set for the peer of a connection.
  std::vector<std::string> issuers = {};
  bool operator==(const Identity&) const = default;
};

}  // namespace shoal::tls
