// Ingresses, network policies and the addresses of services.

#include <algorithm>
#include <set>

#include "schema/kinds/cells.hpp"
#include "schema/kinds/networking.hpp"
#include "schema/kinds/rules_of.hpp"

namespace shoal {
namespace {

void default_policy_types(networking::NetworkPolicySpec& spec) {
  if (!spec.policyTypes.empty()) return;
  spec.policyTypes = {"Ingress"};
  if (!spec.egress.empty()) spec.policyTypes.emplace_back("Egress");
}

void write_ingress_hosts(const schema::Box& object, const Ages& ages, json::Writer& out) {
  ShortList hosts;
  for (const auto& rule : object.as<networking::Ingress>().spec.rules)
    if (!rule.host.empty()) hosts.add(rule.host);
  out.text(hosts.text("*"));
}

void write_ingress_address(const schema::Box& object, const Ages& ages, json::Writer& out) {
  std::set<std::string> addresses;
  for (const auto& ingress : object.as<networking::Ingress>().status.loadBalancer.ingress) {
    const auto& address = ingress.ip.empty() ? ingress.hostname : ingress.ip;
    if (!address.empty()) addresses.insert(address);
  }
  out.text(joined({addresses.begin(), addresses.end()}));
}

void write_ingress_ports(const schema::Box& object, const Ages& ages, json::Writer& out) {
  out.text(object.as<networking::Ingress>().spec.tls.empty() ? "80" : "80, 443");
}

void write_class_parameters(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& parameters = object.as<networking::IngressClass>().spec.parameters;
  if (!parameters) return out.text(cell_none);
  const std::string group = parameters->apiGroup.value_or("");
  out.text(parameters->kind + (group.empty() ? "" : "." + group) + "/" + parameters->name);
}

void write_address_parent(const schema::Box& object, const Ages& ages, json::Writer& out) {
  const auto& parent = object.as<networking::IPAddress>().spec.parentRef;
  if (!parent) return out.text("");
  std::string text = parent->resource;
  if (!parent->group.empty()) text += "." + parent->group;
  if (!parent->namespace_.empty()) text += "/" + parent->namespace_;
  out.text(text + "/" + parent->name);
}

void warn_of_ingress(const schema::Box& object, std::vector<std::string>& warnings) {
  constexpr std::string_view old_class = "kubernetes.io/ingress.class";
  const auto& ingress = object.as<networking::Ingress>();
  if (!ingress.spec.ingressClassName && ingress.metadata.annotations.contains(old_class))
    warnings.push_back("annotation \"" + std::string(old_class) +
                       "\" is deprecated, please use 'spec.ingressClassName' instead");
}

const schema::Rules network_policy_rules[] = {
    rules_of<networking::NetworkPolicySpec, default_policy_types, nullptr>()};
const Cell ingress_cells[] = {{"Hosts", write_ingress_hosts},
                              {"Address", write_ingress_address},
                              {"Ports", write_ingress_ports}};
const Cell ingress_class_cells[] = {{"Parameters", write_class_parameters}};
const Cell ip_address_cells[] = {{"ParentRef", write_address_parent}};

}  // namespace

const Behaviour networking::NetworkPolicy::behaviour{.rules = network_policy_rules};
const Behaviour networking::Ingress::behaviour{.warn = warn_of_ingress,
                                               .warned_updates = Behaviour::WarnedUpdates::none,
                                               .cells = ingress_cells};
const Behaviour networking::IngressClass::behaviour{.cells = ingress_class_cells};
const Behaviour networking::IPAddress::behaviour{.cells = ip_address_cells};

}  // namespace shoal
