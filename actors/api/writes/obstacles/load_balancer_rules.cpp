#include "actors/api/writes/obstacles/load_balancer_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "actors/cluster/rules/node_addresses.hpp"
#include "actors/routing/gateway.hpp"
#include "actors/routing/node_label.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/service_limits.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::api {
namespace {

constexpr size_t pool_size_max = 65536;
constexpr const char* cloud_finalizer = "service.kubernetes.io/load-balancer-cleanup";

struct ReservedPorts {
  std::string_view protocol;  // empty: all
  int32_t first, last;
  const char* user;
};
constexpr ReservedPorts ports_of_machines[] = {
    {"TCP", 22, 22, "ssh"},
    {"UDP", 4789, 4789, "VXLAN"},
    {"UDP", 51820, 51820, "WireGuard"},
    {"TCP", replicated::monitor_port, replicated::monitor_port, "Ceph"},
    {"TCP", replicated::disk_port_min, replicated::disk_port_max, "Ceph"},
    {"", node_port_first, node_port_last, "node ports"}};

}  // namespace

bool needs_address(const core::Service& service) {
  return service.spec.type == "LoadBalancer" &&
         service.spec.loadBalancerClass.value_or(load_balancer_class) == load_balancer_class;
}

Result<std::string> requested_address(const core::Service& service) {
  std::string all = service.spec.loadBalancerIP;
  for (const char* name : fixed_address_annotations)
    if (const auto* text = service.metadata.annotations.get(name)) all += "," + *text;
  std::string_view ipv4, ipv6;
  for (const auto part : split_at(all, ',')) {
    const std::string_view address = trim(part);
    if (address.find(':') != address.npos) {
      ipv6 = address;
    } else if (ipv4.empty()) {
      ipv4 = address;
    } else if (!address.empty() && address != ipv4) {
      return Status(Code::invalid,
                    "The annotations and spec.loadBalancerIP name several IPv4 addresses, but a "
                    "Service can have only one");
    }
  }
  return std::string(ipv4.empty() ? ipv6 : ipv4);
}

bool needs_own_address(const core::Service& service) {
  const auto asked = requested_address(service);
  return !asked.ok() || !asked->empty() ||
         service.metadata.labels.contains(routing::gateway_service_label);
}

void ask_for_address(const routing::Gateway& gateway, core::Service& service) {
  service.metadata.labels = gateway.service_labels;
  service.metadata.labels[routing::gateway_service_label] = "true";
  service.metadata.annotations = gateway.service_annotations;
  service.spec.type = "LoadBalancer";
  service.spec.loadBalancerClass = load_balancer_class;
  service.spec.loadBalancerIP = gateway.wanted_address;
}

bool has_pool(const objects::Typed<core::ConfigMap>& config) {
  const auto* addresses = config ? config->data.get("addresses") : nullptr;
  return config && !(addresses && trim(*addresses) == "none");
}

Result<std::vector<uint32_t>> read_pool(const core::ConfigMap& config) {
  const auto wrong = [](const std::string& why) {
    return Status(Code::invalid, "The key addresses of the ConfigMap kube-system/" +
                                     (pool_config_name + (" " + why)));
  };
  const auto* given = config.data.get("addresses");
  std::string text = given ? *given : "";
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(text);
  std::vector<uint32_t> pool;
  for (std::string word; words >> word;) {
    const size_t dash = word.find('-');
    const auto first = parse_ipv4(word.substr(0, dash));
    const auto last = dash == word.npos ? first : parse_ipv4(word.substr(dash + 1));
    if (!first || !last || *last < *first)
      return wrong("must list addresses or ranges such as 192.0.2.10-192.0.2.20");
    if (pool.size() + (*last - *first) >= pool_size_max)
      return wrong("has more than " + std::to_string(pool_size_max) + " addresses");
    for (uint64_t ip = *first; ip <= *last; ++ip) pool.push_back(uint32_t(ip));
  }
  if (pool.empty()) return wrong("is missing or empty");
  return pool;
}

// MetalLB would remove the addresses of nodes from a status again and again.
bool has_other_controller(const objects::View& view, const core::Service& service,
                          bool has_config) {
  if (service.spec.loadBalancerClass) return false;
  return has_config || std::ranges::count(service.metadata.finalizers, cloud_finalizer) > 0 ||
         view.find_stored_kind("metallb.io", "ipaddresspools");
}

std::string port_text(int32_t number, std::string_view protocol) {
  return fmt::format("{}/{}", number, protocol.empty() ? "TCP" : protocol);
}

PortSet used_ports(const core::Node& node) {
  PortSet ports;
  const auto* listed = node.metadata.annotations.get(cluster::used_ports_annotation);
  if (!listed || listed->empty()) return ports;
  for (const auto port : split_at(*listed, ',')) ports.emplace(port);
  return ports;
}

const char* reserved_for(const core::ServicePort& port) {
  for (const auto& [protocol, first, last, user] : ports_of_machines)
    if ((protocol.empty() || protocol == port.protocol) && port.port >= first && port.port <= last)
      return user;
  return nullptr;
}

}  // namespace shoal::api
