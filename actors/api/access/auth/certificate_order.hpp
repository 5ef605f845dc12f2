#pragma once
// The request with which the controller of certificates asks the cluster's authority for a
// signature. Plain values.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/codec/pkix/signing_request.hpp"

namespace shoal::api {

struct CertificateOrder {
  std::string_view request_pem;
  const RequestedCertificate& wanted;      // what the request contains
  const std::vector<std::string>& usages;  // as in a CertificateSigningRequest
  WallTime not_before{}, not_after{};
};

}  // namespace shoal::api
