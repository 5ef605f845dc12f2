#pragma once
// The names of signers of certificates. Pure.

#include <string>

#include "schema/kinds/common/rules_of.hpp"

namespace shoal {

// Checks that a name consists of a domain and a name below it, such as example.com/signer. Accepts
// an empty name, because it is reported as a missing field.
void validate_signer_name(const std::string& name, const std::string& path, FieldErrors& errors);

// Whether Kubernetes itself defines the signer.
bool is_kubernetes_signer(const std::string& name);

// The limits of Kubernetes for maxExpirationSeconds of a pod's certificate.
inline constexpr int32_t pod_certificate_life_min_s = 3600;
inline int32_t pod_certificate_life_max_s(const std::string& signer) {
  return (is_kubernetes_signer(signer) ? 1 : 91) * 24 * 3600;
}

}  // namespace shoal
