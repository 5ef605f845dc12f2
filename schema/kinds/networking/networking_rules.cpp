// Ingresses, ingress classes and network policies.

#include <arpa/inet.h>

#include <array>
#include <cstdlib>

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal {
namespace {

constexpr size_t controller_length_max = 250;

// A name that may begin with "*.".
schema::FieldErrors check_wildcard_domain(const std::string& host) {
  if (host.find('*') == std::string::npos) return schema::check_dns1123_subdomain(host);
  if (host.starts_with("*.") && schema::check_dns1123_subdomain(host.substr(2)).empty()) return {};
  return {
      "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, "
      "which "
      "must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric "
      "character (e.g. '*.example.com', regex used for validation is "
      "'\\*\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')"};
}

template <class Reference>
void validate_referred(const Reference& reference, const std::string& path, FieldErrors& errors) {
  if (reference.apiGroup)
    add_invalid(errors, path + ".apiGroup", *reference.apiGroup,
                schema::check_dns1123_subdomain(*reference.apiGroup));
  add_unless_valid(errors, path + ".kind", reference.kind, schema::check_path_segment);
  add_unless_valid(errors, path + ".name", reference.name, schema::check_path_segment);
}

void validate_ingress_backend(const networking::IngressBackend& backend, const std::string& path,
                              FieldErrors& errors) {
  if (backend.resource && backend.service) {
    errors.push_back(
        schema::invalid(path, "\"\"", "cannot set both resource and service backends"));
  } else if (backend.resource) {
    validate_referred(*backend.resource, path + ".resource", errors);
  } else if (!backend.service) {
    errors.push_back(schema::invalid(path, "\"\"", "resource or service backend is required"));
  } else {
    const auto& [name, port] = *backend.service;
    add_unless_valid(errors, path + ".service.name", name, schema::check_dns1123_label);
    if (!port.name.empty() && port.number != 0)
      errors.push_back(schema::invalid(path, "\"\"", "cannot set both port name & port number"));
    else if (!port.name.empty())
      add_invalid(errors, path + ".service.port.name", port.name,
                  schema::check_port_name(port.name));
    else if (port.number != 0)
      add_unless_between(errors, path + ".service.port.number", port.number, 1, UINT16_MAX);
    else
      errors.push_back(schema::required(path, "port name or number is required"));
  }
}

void validate_ingress_path(const networking::HTTPIngressPath& path, const std::string& place,
                           FieldErrors& errors) {
  const std::string field = place + ".path", text = schema::quoted(path.path);
  if (!path.pathType) {
    errors.push_back(schema::required(place + ".pathType", "pathType must be specified"));
    return;
  }
  const bool strict = path.pathType == "Exact" || path.pathType == "Prefix";
  if (!path.path.starts_with('/') &&
      (strict || (path.pathType == "ImplementationSpecific" && !path.path.empty())))
    errors.push_back(schema::invalid(field, text, "must be an absolute path"));
  validate_ingress_backend(path.backend, place + ".backend", errors);
  if (!strict) return;
  for (const char* refused : {"//", "/./", "/../", "%2f", "%2F"})
    if (path.path.find(refused) != std::string::npos)
      errors.push_back(
          schema::invalid(field, text, std::string("must not contain '") + refused + "'"));
  for (const char* refused : {"/..", "/."})
    if (path.path.ends_with(refused))
      errors.push_back(
          schema::invalid(field, text, std::string("cannot end with '") + refused + "'"));
}

void validate_ingress_rule(const networking::IngressRule& rule, const std::string& path,
                           FieldErrors& errors) {
  if (!rule.host.empty()) {
    if (schema::check_ip(rule.host).empty())
      errors.push_back(schema::invalid(path + ".host", schema::quoted(rule.host),
                                       "must be a DNS name, not an IP address"));
    add_invalid(errors, path + ".host", rule.host, check_wildcard_domain(rule.host));
  }
  if (rule.http && rule.http->paths.empty())
    errors.push_back(schema::required(path + ".http.paths"));
}

void validate_ingress_tls(const networking::IngressTLS& tls, const std::string& path,
                          FieldErrors& errors) {
  for (size_t i = 0; i < tls.hosts.size(); ++i)
    add_invalid(errors, item_path(path, "hosts", i), tls.hosts[i],
                check_wildcard_domain(tls.hosts[i]));
  if (!tls.secretName.empty())
    add_invalid(errors, path + ".secretName", tls.secretName,
                schema::check_dns1123_subdomain(tls.secretName));
}

void validate_ingress(const networking::Ingress& ingress, const std::string&, FieldErrors& errors) {
  const auto& spec = ingress.spec;

  if (spec.rules.empty() && !spec.defaultBackend)
    errors.push_back(
        schema::invalid("spec", "null", "either `defaultBackend` or `rules` must be specified"));
  if (spec.ingressClassName)
    add_invalid(errors, "spec.ingressClassName", *spec.ingressClassName,
                schema::check_dns1123_subdomain(*spec.ingressClassName));
}

void validate_class_parameters(const networking::IngressClassParametersReference& reference,
                               const std::string& path, FieldErrors& errors) {
  validate_referred(reference, path, errors);
  const auto& scope = reference.scope;
  const auto& space = reference.namespace_;
  if (!scope) return errors.push_back(schema::required(path + ".scope"));
  if (*scope != "Namespace" && *scope != "Cluster")
    return errors.push_back(
        schema::not_supported(path + ".scope", schema::quoted(*scope), {"Cluster", "Namespace"}));
  const bool inside = *scope == "Namespace";
  if (inside && !space)
    errors.push_back(
        schema::required(path + ".namespace", "`parameters.scope` is set to 'Namespace'"));
  else if (inside)
    add_invalid(errors, path + ".namespace", *space, schema::check_dns1123_label(*space));
  else if (space)
    errors.push_back(
        schema::forbidden(path + ".namespace", "`parameters.scope` is set to 'Cluster'"));
}

void validate_ingress_class(const networking::IngressClassSpec& spec, const std::string& path,
                            FieldErrors& errors) {
  if (spec.controller.empty()) return errors.push_back(schema::required(path + ".controller"));
  if (spec.controller.size() > controller_length_max)
    errors.push_back(schema::too_long(path + ".controller", controller_length_max));
  validate_domain_path(spec.controller, path + ".controller", errors);
}

void validate_policy_port(const networking::NetworkPolicyPort& port, const std::string& path,
                          FieldErrors& errors) {
  if (port.protocol)
    add_unless_one_of(errors, path + ".protocol", *port.protocol, {"TCP", "UDP", "SCTP"});
  const std::string end = path + ".endPort";
  const auto refuse_end = [&](const char* why) {
    if (port.endPort) errors.push_back(schema::invalid(end, std::to_string(*port.endPort), why));
  };
  if (!port.port) return refuse_end("may not be specified when `port` is not specified");
  if (port.port->is_text()) {
    refuse_end("may not be specified when `port` is non-numeric");
    return add_invalid(errors, path + ".port", port.port->text(),
                       schema::check_port_name(port.port->text()));
  }
  add_unless_between(errors, path + ".port", port.port->number(), 1, UINT16_MAX);
  if (!port.endPort) return;
  if (*port.endPort < port.port->number())
    errors.push_back(schema::invalid(end, std::to_string(*port.endPort),
                                     "must be greater than or equal to `port`"));
  add_unless_between(errors, end, *port.endPort, 1, UINT16_MAX);
}

void validate_policy_peer(const networking::NetworkPolicyPeer& peer, const std::string& path,
                          FieldErrors& errors) {
  const bool selects = peer.podSelector || peer.namespaceSelector;
  if (!selects && !peer.ipBlock)
    errors.push_back(schema::required(path, "must specify a peer"));
  else if (selects && peer.ipBlock)
    errors.push_back(schema::forbidden(path, "may not specify both ipBlock and another peer"));
}

// The bits of a valid CIDR's network, as "0" and "1", after a letter for the family.
std::string network_bits(const std::string& cidr) {
  const size_t slash = cidr.find('/');
  const bool v6 = cidr.find(':') != std::string::npos;
  std::array<uint8_t, 16> bytes{};
  inet_pton(v6 ? AF_INET6 : AF_INET, cidr.substr(0, slash).c_str(), bytes.data());
  const int length = std::atoi(cidr.c_str() + slash + 1);
  std::string bits = v6 ? "6" : "4";
  for (int i = 0; i < length; ++i) bits += (bytes[i / 8] >> (7 - i % 8)) & 1 ? '1' : '0';
  return bits;
}

void validate_ip_block(const networking::IPBlock& block, const std::string& path,
                       FieldErrors& errors) {
  const schema::FieldErrors wrong = schema::check_cidr(block.cidr);
  if (block.cidr.empty()) return;
  add_invalid(errors, path + ".cidr", block.cidr, wrong);
  if (!wrong.empty()) return;
  const std::string network = network_bits(block.cidr);
  for (size_t i = 0; i < block.except.size(); ++i) {
    const std::string& part = block.except[i];
    const schema::FieldErrors wrong_part = schema::check_cidr(part);
    add_invalid(errors, item_path(path, "except", i), part, wrong_part);
    if (!wrong_part.empty()) continue;
    const std::string bits = network_bits(part);
    if (!bits.starts_with(network) || bits.size() == network.size())
      errors.push_back(schema::invalid(item_path(path, "except", i), schema::quoted(part),
                                       "must be a strict subset of `cidr`"));
  }
}

void validate_parent(const networking::ParentReference& parent, const std::string& path,
                     FieldErrors& errors) {
  if (!parent.group.empty())
    add_invalid(errors, path + ".group", parent.group,
                schema::check_dns1123_subdomain(parent.group));
  for (const auto& [text, field] : {std::pair(&parent.resource, ".resource"),
                                    {&parent.name, ".name"},
                                    {&parent.namespace_, ".namespace"}})
    if (!text->empty()) add_invalid(errors, path + field, *text, schema::check_path_segment(*text));
}

void validate_service_ranges(const networking::ServiceCIDRSpec& spec, const std::string& path,
                             FieldErrors& errors) {
  const std::string list = path + ".cidrs";
  const auto& ranges = spec.cidrs;
  if (ranges.empty()) return errors.push_back(schema::required(list, "at least one CIDR required"));
  if (ranges.size() > 2)
    return errors.push_back(schema::invalid(list, as_json(spec), "may only hold up to 2 values"));
  const auto is_v6 = [](const std::string& cidr) { return cidr.find(':') != std::string::npos; };
  const size_t known = errors.size();
  for (size_t i = 0; i < ranges.size(); ++i) {
    add_invalid(errors, item_path(path, "cidrs", i), ranges[i], schema::check_cidr(ranges[i]));
    validate_canonical(ranges[i], item_path(path, "cidrs", i), errors);
  }
  if (ranges.size() == 2 && errors.size() == known && is_v6(ranges[0]) == is_v6(ranges[1]))
    errors.push_back(schema::invalid(list, as_json(ranges),
                                     "may specify no more than one IP for each IP family, i.e "
                                     "192.168.0.0/24 and 2001:db8::/64"));
}

}  // namespace

std::span<const schema::Rules> networking_rules() {
  static const schema::Rules list[] = {
      rules_of<networking::Ingress, nullptr, validate_ingress>(),
      rules_of<networking::IngressBackend, nullptr, validate_ingress_backend>(),
      rules_of<networking::HTTPIngressPath, nullptr, validate_ingress_path>(),
      rules_of<networking::IngressRule, nullptr, validate_ingress_rule>(),
      rules_of<networking::IngressTLS, nullptr, validate_ingress_tls>(),
      rules_of<networking::IngressClassSpec, nullptr, validate_ingress_class>(),
      rules_of<networking::NetworkPolicyPort, nullptr, validate_policy_port>(),
      rules_of<networking::NetworkPolicyPeer, nullptr, validate_policy_peer>(),
      rules_of<networking::IngressClassParametersReference, nullptr, validate_class_parameters>(),
      rules_of<networking::ParentReference, nullptr, validate_parent>(),
      rules_of<networking::ServiceCIDRSpec, nullptr, validate_service_ranges>(),
      rules_of<networking::IPBlock, nullptr, validate_ip_block>()};
  return list;
}

}  // namespace shoal
