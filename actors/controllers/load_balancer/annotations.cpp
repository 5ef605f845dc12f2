#include "actors/controllers/load_balancer/load_balancer.hpp"

#include <algorithm>
#include <set>

namespace shoal::controllers {
namespace {

// kube-vip has no key: Services share an address if they ask for the same one.
constexpr const char* sharing_key_annotations[] = {
    "metallb.io/allow-shared-ip", "metallb.universe.tf/allow-shared-ip",
    "lbipam.cilium.io/sharing-key", "io.cilium/lb-ipam-sharing-key"};

bool have_common_port(const core::ServiceSpec& one, const core::ServiceSpec& other) {
  std::set<std::pair<std::string_view, int32_t>> ports;
  for (const auto& port : one.ports) ports.emplace(port.protocol, port.port);
  return std::ranges::any_of(
      other.ports, [&](const auto& port) { return ports.contains({port.protocol, port.port}); });
}

// With the policy Local, the node that announces the address must have endpoints of both.
bool need_same_nodes(const core::ServiceSpec& one, const core::ServiceSpec& other) {
  if (one.externalTrafficPolicy != other.externalTrafficPolicy) return false;
  return one.externalTrafficPolicy != "Local" ||
         (!one.selector.empty() && one.selector == other.selector);
}

}  // namespace

std::string sharing_key(const core::Service& service) {
  const auto& annotations = service.metadata.annotations;
  for (const char* name : sharing_key_annotations)
    if (const auto* key = annotations.get(name); key && !key->empty()) return *key;
  if (!annotations.contains(api::kube_vip_annotation)) return "";
  const auto address = api::requested_address(service);
  return address.ok() ? *address : "";
}

bool can_share_address(const core::Service& one, const core::Service& other) {
  const std::string key = sharing_key(one);
  return one.metadata.namespace_ == other.metadata.namespace_ && !key.empty() &&
         key == sharing_key(other) && need_same_nodes(one.spec, other.spec) &&
         !have_common_port(one.spec, other.spec);
}

bool asks_to_share_across_namespaces(const core::Service& service) {
  const auto& annotations = service.metadata.annotations;
  return annotations.contains("lbipam.cilium.io/sharing-cross-namespace") ||
         annotations.contains("io.cilium/lb-ipam-sharing-cross-namespace");
}

}  // namespace shoal::controllers
