#pragma once
// Reads X.509 structures with OpenSSL. Pure; accepts any input. No signature is verified.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/result.hpp"

namespace shoal::pkix {

struct RequestedCertificate {
  std::string common_name;                 // the last one, if there are several
  std::vector<std::string> organizations;  // in the order of the request
  // Alternative names. IP addresses are texts.
  std::vector<std::string> dns, ips, emails, uris;
  bool operator==(const RequestedCertificate&) const = default;
};

// Reads a PKCS#10 request in DER. The error is Code::invalid.
Result<RequestedCertificate> decode_signing_request(std::string_view der);

// Returns whether a certificate in DER has the CA bit; nothing if it is malformed.
std::optional<bool> is_authority_certificate(std::string_view der);

}  // namespace shoal::pkix
