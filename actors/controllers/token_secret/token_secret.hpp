#pragma once
// TokenSecretController fills Secrets of the type kubernetes.io/service-account-token: with a token
// that does not expire, the CA certificate and the namespace. It deletes them when their service
// account no longer exists. Pure.

#include <vector>

#include "actors/controllers/framework/controller.hpp"
#include "schema/kinds/core/core.hpp"

namespace shoal::controllers {

struct TokenSecretController {
  static constexpr std::string_view name = "service-account-token";
  using Primary = core::Secret;
  struct Observed {
    objects::Typed<core::Secret> secret;  // null if the controller does not manage it
    objects::Typed<core::ServiceAccount> account;
    objects::Typed<core::ConfigMap> certificate;
  };
  static Observed observe(const objects::View& view, const ObjectName& object);
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs);
  static std::vector<Watch> watches();
};

}  // namespace shoal::controllers
