#pragma once
// Private keys for the certificates of pods. They never leave the node. Thread safe.

#include <string>

#include "schema/base/result.hpp"

namespace shoal::agent {

struct PodKey {
  std::string pem;      // PKCS#8; never log it
  std::string request;  // an empty PKCS#10 request in DER, which proves possession of the key
};

// `type` is the keyType of a podCertificate volume source. Generating an RSA key can take seconds,
// so actors must not call this function.
Result<PodKey> generate_pod_key(std::string_view type);

// Whether the first certificate of the chain is for this key.
bool is_issued_to(std::string_view chain_pem, const PodKey& key);

}  // namespace shoal::agent
