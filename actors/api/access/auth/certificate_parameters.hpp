#pragma once
// The input with which the certificate controller has the cluster's CA sign a certificate.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/codec/pkix/signing_request.hpp"

namespace shoal::api {

struct CertificateParameters {
  std::string_view request_pem;
  const pkix::RequestedCertificate& wanted;  // what the request contains
  const std::vector<std::string>& usages;    // as in a CertificateSigningRequest
  WallTime not_before{}, not_after{};
};

}  // namespace shoal::api
