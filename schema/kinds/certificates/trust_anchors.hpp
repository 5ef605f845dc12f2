#pragma once
// Checks the certificates of a ClusterTrustBundle. Pure.

#include <string_view>

#include "schema/model/walk/names.hpp"

namespace shoal {

// Returns what is wrong with a text that should contain PEM encoded certificates of authorities,
// each of them once. Text between the certificates is ignored.
schema::FieldErrors check_trust_anchors(std::string_view pem);

// Returns the first reason why `pem` is not a chain of at least one certificate.
schema::FieldErrors check_certificates(std::string_view pem);

}  // namespace shoal
