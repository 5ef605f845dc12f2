#pragma once
// PodCertificate obtains and renews the certificate of one podCertificate volume source. Each
// source has one PodCertificateRequest with a fixed name, which a renewal replaces and which is
// deleted with the pod. The class is pure, and is used by one thread.

#include <string>

#include "node/agent/lifecycle/sources.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/plan.hpp"
#include "storage/objects/view.hpp"

namespace shoal::certificates {
struct PodCertificateRequest;
}

namespace shoal::agent {

// The private key for the certificate of a pod. It never leaves the node.
struct PodKey {
  std::string pem;      // PKCS#8; never log it
  std::string request;  // an empty PKCS#10 request in DER, which proves possession of the key
};

// `type` is the keyType of a podCertificate volume source. Generating an RSA key can take seconds,
// so actors must not call this function. Thread safe.
Result<PodKey> generate_pod_key(std::string_view type);

// Whether the first certificate of the chain is for this key.
bool is_issued_to(std::string_view chain_pem, const PodKey& key);

inline constexpr size_t pod_certificates_max = 16;
inline constexpr Duration signer_check_gap = 1s;
inline constexpr Duration refused_certificate_retry = std::chrono::minutes(5);
// Protects the store from a signer whose certificates are due for renewal at once.
inline constexpr std::chrono::seconds certificate_renewal_gap = std::chrono::minutes(1);

class PodCertificate {
 public:
  enum class Step : uint8_t { wait, generate_key, create_request, delete_request, write_files };

  // Returns the next step. `request` is the stored request, or null. Call this again when the step
  // is done or has failed, and after delay() for Step::wait.
  Step advance(const certificates::PodCertificateRequest* request, WallTime now);
  Duration delay(WallTime now) const;
  void set_key(PodKey key) { pending_ = std::move(key); }
  const PodKey& pending_key() const { return *pending_; }  // only for Step::create_request

  // Returns the last issued certificate, even if its renewal has failed, or why there is none.
  Result<Credentials> credentials() const;
  // Why the last request was refused; empty if it was not.
  const std::string& refusal() const { return refusal_; }

 private:
  Step refuse(std::string why, WallTime now);

  std::optional<PodKey> pending_;
  std::optional<Credentials> issued_;
  WallTime request_at_{};
  std::string refusal_;
};

// Returns the first pod_certificates_max sources of a pod, with the names of their requests. The
// pointers refer to `pod`.
std::vector<std::pair<std::string, const core::PodCertificateProjection*>> certificate_sources(
    const core::Pod& pod);

// Returns not_found if the pod's service account or node does not exist.
Result<objects::Operation> plan_certificate_request(const objects::View& view, const core::Pod& pod,
                                                    const std::string& name,
                                                    const core::PodCertificateProjection& source,
                                                    const PodKey& key);

}  // namespace shoal::agent
