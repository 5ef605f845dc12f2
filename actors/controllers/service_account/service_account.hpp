#pragma once
// Two controllers that create default objects in every active namespace, and create them again if
// they are deleted: the service account `default`, and the ConfigMap with the CA certificate that
// pods use to verify the API server. The certificate is copied from kube-root-ca.crt in
// kube-system, which is created with the cluster (bootstrap.hpp). To replace the certificate,
// change that ConfigMap. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {

inline constexpr std::string_view root_certificate_name = "kube-root-ca.crt";
inline constexpr std::string_view root_certificate_key = "ca.crt";

struct ServiceAccountController {
  static constexpr std::string_view name = "service-account";
  using Primary = core::Namespace;
  struct Observed {
    objects::Typed<core::Namespace> namespace_;
    objects::Typed<core::ServiceAccount> account;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

struct RootCertificatePublisher {
  static constexpr std::string_view name = "root-ca-certificate-publisher";
  using Primary = core::Namespace;
  struct Observed {
    objects::Typed<core::Namespace> namespace_;
    objects::Typed<core::ConfigMap> original, copy;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
