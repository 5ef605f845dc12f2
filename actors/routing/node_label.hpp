#pragma once
// The labels that a node gives itself if it serves Ingresses and Gateways, and the label of the
// Services whose traffic it passes to its proxy.

#include <cstdint>
#include <string>
#include <string_view>

namespace shoal::routing {

inline constexpr std::string_view ingress_node_label = "shoal.dev/ingress";
inline constexpr std::string_view gateway_service_label = "shoal.dev/gateway";

// For a port of Gateways other than 80 and 443: "shoal.dev/ingress-https-8443".
inline std::string port_label(bool secure, int64_t port) {
  return std::string(ingress_node_label) + (secure ? "-https-" : "-http-") + std::to_string(port);
}

inline bool is_ingress_label(std::string_view key) {
  return key == ingress_node_label || key.starts_with(std::string(ingress_node_label) + "-http");
}

}  // namespace shoal::routing
