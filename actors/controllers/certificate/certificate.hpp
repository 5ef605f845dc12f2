#pragma once
// CertificateController handles CertificateSigningRequests, as three controllers of Kubernetes do.
// It approves requests of nodes for their own client certificates, if RBAC allows them. It signs
// approved requests of the signers kubernetes.io/kube-apiserver-client,
// kube-apiserver-client-kubelet and kubelet-serving with the authority of the cluster. And it
// deletes old requests. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/certificates/certificates.hpp"

namespace shoal::controllers {

struct CertificateController {
  static constexpr std::string_view name = "certificate";
  using Primary = certificates::CertificateSigningRequest;
  struct Observed {
    objects::Typed<Primary> request;  // null if it does not exist or is being deleted
    std::string approval;             // why the request can be approved; empty if it cannot
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

// The longest and the shortest validity of an issued certificate.
inline constexpr Duration certificate_life_max = std::chrono::hours(24 * 365);
inline constexpr Duration certificate_life_min = std::chrono::minutes(10);

// How long answered requests and undecided requests are kept.
inline constexpr Duration finished_request_ttl = std::chrono::hours(1);
inline constexpr Duration pending_request_ttl = std::chrono::hours(24);

}  // namespace shoal::controllers
