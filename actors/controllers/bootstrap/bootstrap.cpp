#include "actors/controllers/bootstrap/bootstrap.hpp"

#include <algorithm>

#include "actors/controllers/service_account/service_account.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

constexpr std::string_view system_namespaces[] = {"default", "kube-node-lease", "kube-public",
                                                  "kube-system"};
constexpr std::string_view service_name = "kubernetes";
constexpr std::string_view service_namespace = "default";
constexpr std::string_view port_name = "https";
constexpr int32_t service_port = 443;

class Bootstrap {
 public:
  Bootstrap(const objects::View& view, const ApiServers& servers)
      : view_(view), servers_(servers) {}

  objects::Plan plan() {
    for (auto namespace_ : system_namespaces) add_namespace(namespace_);
    if (!servers_.root_certificate.empty()) add_certificate();
    if (servers_.extension_authentication) add_extension_authentication();
    add_service();
    if (servers_.serves_dns) add_dns_service();
    if (!servers_.addresses.empty()) {
      put(slice());
      put(endpoints());
    }
    return std::move(plan_);
  }

 private:
  // Creates the object, or updates it if it differs.
  template <class T>
  void put(T wanted) {
    auto why = wanted.metadata.name + " of the API servers";
    auto existing = view_.get<T>(wanted.metadata.namespace_, wanted.metadata.name);
    if (!existing) {
      plan_.units.push_back(objects::unit_of(objects::create_of(std::move(wanted)), why));
      return;
    }
    auto labels = std::move(wanted.metadata.labels);
    wanted.metadata = existing->metadata;
    for (const auto& [key, value] : labels) wanted.metadata.labels[key] = value;
    if (wanted == *existing) return;
    plan_.units.push_back(objects::unit_of(objects::update_of(std::move(wanted)), why));
  }

  void add_namespace(std::string_view name) {
    if (view_.get<core::Namespace>("", name)) return;
    core::Namespace namespace_;
    namespace_.metadata.name = name;
    namespace_.metadata.labels["kubernetes.io/metadata.name"] = name;
    plan_.units.push_back(
        objects::unit_of(objects::create_of(std::move(namespace_)), "a namespace of the system"));
  }

  void add_certificate() {
    core::ConfigMap map;
    map.metadata.name = root_certificate_name;
    map.metadata.namespace_ = "kube-system";
    map.data[root_certificate_key] = servers_.root_certificate;
    put(std::move(map));
  }

  void add_extension_authentication() {
    core::ConfigMap map;
    map.metadata.name = "extension-apiserver-authentication";
    map.metadata.namespace_ = "kube-system";
    ConfigEntries published;
    if (const auto existing = view_.get<core::ConfigMap>("kube-system", map.metadata.name))
      for (const auto& [key, value] : existing->data) published[key] = value;
    const auto wanted = servers_.extension_authentication(std::move(published));
    if (!wanted.ok()) return;
    for (const auto& [key, value] : *wanted) map.data[key] = value;
    put(std::move(map));
  }

  void add_service() {
    if (view_.get<core::Service>(service_namespace, service_name)) return;
    core::Service service;
    name(service.metadata);
    service.metadata.labels = {{"component", "apiserver"}, {"provider", "kubernetes"}};
    auto& port = service.spec.ports.emplace_back();
    port.name = port_name;
    port.protocol = "TCP";
    port.port = service_port;
    port.targetPort = servers_.port;
    const auto range = api::cluster_service_range(view_, servers_.service_range);
    service.spec.clusterIP = print_ipv4(range.base + 1);
    service.spec.clusterIPs = {service.spec.clusterIP};
    service.spec.type = "ClusterIP";
    service.spec.ipFamilyPolicy = "SingleStack";
    plan_.units.push_back(
        objects::unit_of(objects::create_of(std::move(service)), "the service of the API"));
  }

  // It has no endpoints: each node sends the queries to its own name server.
  void add_dns_service() {
    if (view_.get<core::Service>("kube-system", "kube-dns")) return;
    core::Service service;
    service.metadata.namespace_ = "kube-system";
    service.metadata.name = "kube-dns";
    service.metadata.labels = {{"k8s-app", "kube-dns"}};
    for (const auto& [name, protocol] : {std::pair("dns", "UDP"), std::pair("dns-tcp", "TCP")}) {
      auto& port = service.spec.ports.emplace_back();
      port.name = name;
      port.protocol = protocol;
      port.port = 53;
    }
    // By convention, it has the tenth address.
    const auto range = api::cluster_service_range(view_, servers_.service_range);
    if (range.has_host(range.base + 10)) service.spec.clusterIP = print_ipv4(range.base + 10);
    for (const auto& other : view_.list<core::Service>(""))
      if (other->spec.clusterIP == service.spec.clusterIP) service.spec.clusterIP.clear();
    plan_.units.push_back(
        objects::unit_of(objects::create_of(std::move(service)), "the service of DNS"));
  }

  std::vector<std::string> sorted_addresses() const {
    auto all = servers_.addresses;
    std::sort(all.begin(), all.end());
    all.erase(std::unique(all.begin(), all.end()), all.end());
    return all;
  }

  discovery::EndpointSlice slice() const {
    discovery::EndpointSlice slice;
    name(slice.metadata);
    slice.metadata.labels["kubernetes.io/service-name"] = service_name;
    slice.addressType = "IPv4";
    for (auto& address : sorted_addresses()) {
      auto& endpoint = slice.endpoints.emplace_back();
      endpoint.addresses = {std::move(address)};
      endpoint.conditions.ready = true;
    }
    auto& port = slice.ports.emplace_back();
    port.name = port_name;
    port.protocol = "TCP";
    port.port = servers_.port;
    return slice;
  }

  core::Endpoints endpoints() const {
    core::Endpoints endpoints;
    name(endpoints.metadata);
    // The EndpointSlice is written here, too, so no controller should derive one from this object.
    endpoints.metadata.labels["endpointslice.kubernetes.io/skip-mirror"] = "true";
    auto& subset = endpoints.subsets.emplace_back();
    for (auto& address : sorted_addresses()) subset.addresses.emplace_back().ip = address;
    auto& port = subset.ports.emplace_back();
    port.name = port_name;
    port.port = servers_.port;
    port.protocol = "TCP";
    return endpoints;
  }

  static void name(meta::ObjectMeta& metadata) {
    metadata.name = service_name;
    metadata.namespace_ = service_namespace;
  }

  const objects::View& view_;
  const ApiServers& servers_;
  objects::Plan plan_;
};

}  // namespace

objects::Plan plan_bootstrap(const objects::View& view, const ApiServers& servers) {
  return Bootstrap(view, servers).plan();
}

}  // namespace shoal::controllers
