#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/service_limits.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal {

namespace {

bool is_open_outside(const core::ServiceSpec& spec) {
  return spec.type == "LoadBalancer" || spec.type == "NodePort" ||
         (spec.type == "ClusterIP" && !spec.externalIPs.empty());
}

}  // namespace

void default_service(core::Service& service) {
  if (service.spec.type != "LoadBalancer") return;
  for (auto& ingress : service.status.loadBalancer.ingress)
    if (!ingress.ip.empty() && !ingress.ipMode) ingress.ipMode = "VIP";
}

void default_service_spec(core::ServiceSpec& spec) {
  bool has_address =
      spec.type == "ClusterIP" || spec.type == "NodePort" || spec.type == "LoadBalancer";
  bool balanced = spec.type == "LoadBalancer";

  if (spec.sessionAffinity == "ClientIP") {
    if (!spec.sessionAffinityConfig) spec.sessionAffinityConfig.emplace();
    if (!spec.sessionAffinityConfig->clientIP) spec.sessionAffinityConfig->clientIP.emplace();
  } else if (spec.sessionAffinity == "None") {
    spec.sessionAffinityConfig.reset();
  }
  for (core::ServicePort& port : spec.ports) {
    const api::IntOrString& target = port.targetPort;
    bool unset = target.is_text() ? target.text().empty() : target.number() == 0;
    if (unset) port.targetPort = port.port;
  }
  if (is_open_outside(spec) && spec.externalTrafficPolicy.empty())
    spec.externalTrafficPolicy = "Cluster";
  if (has_address && !spec.internalTrafficPolicy) spec.internalTrafficPolicy = "Cluster";
  if (balanced && !spec.allocateLoadBalancerNodePorts) spec.allocateLoadBalancerNodePorts = true;
}

namespace {

constexpr int32_t affinity_max_s = 86400;
constexpr const char* port_bounds = "must be between 1 and 65535, inclusive";
constexpr const char* for_balancers = "may only be used when `type` is 'LoadBalancer'";

std::string shown(const core::ServicePort& port) {
  const auto& app = port.appProtocol;
  return "{\"Name\":\"\",\"Protocol\":" + schema::quoted(port.protocol) +
         ",\"AppProtocol\":" + (app ? schema::quoted(*app) : "null") +
         ",\"Port\":" + std::to_string(port.port) + ",\"TargetPort\":0,\"NodePort\":0}";
}

void validate_ports(const core::ServiceSpec& spec, const std::string& path, FieldErrors& errors) {
  std::set<std::string_view> names;
  std::set<std::pair<std::string_view, int32_t>> seen, seen_outside;
  for (size_t i = 0; i < spec.ports.size(); ++i) {
    const core::ServicePort& port = spec.ports[i];
    const std::string place = item_path(path, "ports", i);
    if (port.name.empty() && spec.ports.size() > 1)
      errors.push_back(schema::required(place + ".name"));
    if (!port.name.empty() && !names.insert(port.name).second)
      errors.push_back(schema::duplicate(place + ".name", schema::quoted(port.name)));
    if (port.port == 0) errors.push_back(schema::invalid(place + ".port", "0", port_bounds));
    if (spec.type == "ClusterIP" && port.nodePort != 0)
      errors.push_back(
          schema::forbidden(place + ".nodePort", "may not be used when `type` is 'ClusterIP'"));
    if (port.nodePort != 0 && !seen_outside.emplace(port.protocol, port.nodePort).second)
      errors.push_back(schema::duplicate(place + ".nodePort", std::to_string(port.nodePort)));
    if (!seen.emplace(port.protocol, port.port).second)
      errors.push_back(schema::duplicate(place, shown(port)));
  }
}

void validate_headless(const core::ServiceSpec& spec, const std::string& path,
                       FieldErrors& errors) {
  const bool opened = spec.type == "NodePort" || spec.type == "LoadBalancer";
  if (spec.clusterIP == "None" && opened)
    errors.push_back(schema::invalid(path + ".clusterIPs[0]", "\"None\"",
                                     "may not be set to 'None' for " + spec.type + " services"));
  if (spec.type != "ExternalName") return;
  const auto refuse = [&](bool given, const char* field) {
    if (given)
      errors.push_back(
          schema::forbidden(join_path(path, field), "may not be set for ExternalName services"));
  };
  refuse(!spec.clusterIPs.empty(), "clusterIPs");
  refuse(!spec.ipFamilies.empty(), "ipFamilies");
  refuse(spec.ipFamilyPolicy.has_value(), "ipFamilyPolicy");
}

void validate_external(const core::ServiceSpec& spec, const std::string& path,
                       FieldErrors& errors) {
  for (size_t i = 0; i < spec.externalIPs.size(); ++i) {
    const std::string place = item_path(path, "externalIPs", i);
    add_invalid(errors, place, spec.externalIPs[i], schema::check_ip(spec.externalIPs[i]));
    validate_endpoint_address(spec.externalIPs[i], place, errors);
  }
  if (spec.type != "ExternalName") return;
  const std::string place = path + ".externalName";
  std::string name = spec.externalName;
  if (name.ends_with('.')) name.pop_back();  // a fully qualified name
  if (name.empty())
    errors.push_back(schema::required(place));
  else
    add_invalid(errors, place, name, schema::check_dns1123_subdomain(name));
}

// Checks fields that are only allowed for Services which are reachable through a load balancer or
// from outside.
void validate_balancing(const core::ServiceSpec& spec, const std::string& path,
                        FieldErrors& errors) {
  const bool balanced = spec.type == "LoadBalancer";

  if (!balanced && !spec.loadBalancerSourceRanges.empty())
    errors.push_back(schema::forbidden(path + ".LoadBalancerSourceRanges", for_balancers));
  for (size_t i = 0; i < spec.loadBalancerSourceRanges.size(); ++i) {
    const std::string_view range = trim(spec.loadBalancerSourceRanges[i]);
    add_invalid(errors, item_path(path, "LoadBalancerSourceRanges", i), range,
                schema::check_cidr(range));
  }
  if (!balanced && spec.allocateLoadBalancerNodePorts)
    errors.push_back(schema::forbidden(path + ".allocateLoadBalancerNodePorts", for_balancers));
  if (!balanced && spec.loadBalancerClass)
    errors.push_back(schema::forbidden(path + ".loadBalancerClass", for_balancers));
  else if (spec.loadBalancerClass)
    add_invalid(errors, path + ".loadBalancerClass", *spec.loadBalancerClass,
                schema::check_qualified_name(*spec.loadBalancerClass));
  if (!is_open_outside(spec) && !spec.externalTrafficPolicy.empty())
    errors.push_back(schema::invalid(path + ".externalTrafficPolicy",
                                     schema::quoted(spec.externalTrafficPolicy),
                                     "may only be set for externally-accessible services"));
  if (spec.healthCheckNodePort != 0 && !(balanced && spec.externalTrafficPolicy == "Local"))
    errors.push_back(schema::invalid(path + ".healthCheckNodePort",
                                     std::to_string(spec.healthCheckNodePort),
                                     "may only be set when `type` is 'LoadBalancer' and "
                                     "`externalTrafficPolicy` is 'Local'"));
}

void validate_affinity(const core::ServiceSpec& spec, const std::string& path,
                       FieldErrors& errors) {
  if (spec.sessionAffinity != "ClientIP" || !spec.sessionAffinityConfig) return;
  const auto& client = spec.sessionAffinityConfig->clientIP;
  if (!client || !client->timeoutSeconds) return;
  const int32_t timeout = *client->timeoutSeconds;
  if (timeout <= 0 || timeout > affinity_max_s)
    errors.push_back(schema::invalid(path + ".sessionAffinityConfig.clientIP.timeoutSeconds",
                                     std::to_string(timeout),
                                     "must be greater than 0 and less than 86400"));
}

// Nodes must have room for an endpoint and for its replacement.
void limit_external_frontends(const core::Service& service, FieldErrors& errors) {
  constexpr size_t frontends_max = 4096, endpoints_min = 2;
  const auto& spec = service.spec;
  const size_t external =
      spec.ports.size() * (spec.externalIPs.size() + service.status.loadBalancer.ingress.size());
  const size_t all = core::combinations_per_endpoint(service) *
                     (1 + spec.loadBalancerSourceRanges.size() + endpoints_min);
  const bool has_rules = spec.clusterIP != "None" && spec.type != "ExternalName";
  if (external > frontends_max || (has_rules && all > core::service_combinations_max))
    errors.push_back(schema::forbidden(
        "spec.ports",
        "the Service has too many combinations of ports, addresses and source ranges; split it, or "
        "turn off its session affinity"));
}

}  // namespace

void validate_service_spec(const core::ServiceSpec& spec, const std::string& path,
                           FieldErrors& errors) {
  const bool headless = spec.clusterIP == "None";
  if (spec.ports.empty() && !headless && spec.type != "ExternalName")
    errors.push_back(schema::required(path + ".ports"));
  validate_ports(spec, path, errors);
  validate_labels(spec.selector, path + ".selector", errors);
  validate_headless(spec, path, errors);
  validate_service_addresses(spec, path, errors);
  validate_external(spec, path, errors);
  validate_balancing(spec, path, errors);
  validate_affinity(spec, path, errors);
}

void validate_service(const core::Service& service, const std::string&, FieldErrors& errors) {
  constexpr std::string_view of_mode = "service.kubernetes.io/topology-mode",
                             of_hints = "service.kubernetes.io/topology-aware-hints",
                             of_ranges = "service.beta.kubernetes.io/load-balancer-source-ranges";
  limit_external_frontends(service, errors);
  const Labels& annotations = service.metadata.annotations;
  const std::string *mode = annotations.get(of_mode), *hints = annotations.get(of_hints);
  if (mode && hints && *mode != *hints)
    add_invalid(errors, key_path("metadata.annotations", of_mode), *mode,
                {"must match " + key_path("annotations", of_hints) + " when both are specified"});
  const std::string* ranges = annotations.get(of_ranges);
  if (!ranges || !service.spec.loadBalancerSourceRanges.empty()) return;
  const std::string path = key_path("metadata.annotations", of_ranges);
  if (service.spec.type != "LoadBalancer") errors.push_back(schema::forbidden(path, for_balancers));
  if (trim(*ranges).empty()) return;
  for (const std::string_view range : split_at(*ranges, ','))
    add_invalid(errors, path, trim(range), schema::check_cidr(trim(range)));
}

}  // namespace shoal
