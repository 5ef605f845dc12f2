#pragma once
// Reads requests for certificates in the format PKCS#10, as CertificateSigningRequests contain
// them, and checks whether one of Kubernetes' own signers may sign them. Pure; accepts any input.
// It does not verify the signature of the request.

#include <string>
#include <string_view>
#include <vector>

#include "schema/codec/pkix/x509.hpp"

namespace shoal::pkix {

// The error is Code::invalid, and its message describes only the defect.
Result<RequestedCertificate> read_signing_request(std::string_view pem);

inline constexpr std::string_view client_signer = "kubernetes.io/kube-apiserver-client",
                                  kubelet_client_signer =
                                      "kubernetes.io/kube-apiserver-client-kubelet",
                                  kubelet_serving_signer = "kubernetes.io/kubelet-serving";

// Returns why the signer refuses the request. `usages` are those of a CertificateSigningRequest.
// Code::not_found: it is not one of the three signers above. The messages are those of Kubernetes.
Status check_for_signer(std::string_view signer, const std::vector<std::string>& usages,
                        const RequestedCertificate& wanted);

}  // namespace shoal::pkix
