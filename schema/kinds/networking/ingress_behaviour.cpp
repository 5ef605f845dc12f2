// Ingresses, network policies and the addresses of services.

#include <set>

#include "schema/base/text.hpp"
#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal {
namespace {

void default_policy_types(networking::NetworkPolicySpec& spec) {
  if (!spec.policyTypes.empty()) return;
  spec.policyTypes = {"Ingress"};
  if (!spec.egress.empty()) spec.policyTypes.emplace_back("Egress");
}

void write_ingress_hosts(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  ShortList hosts;
  const auto& rules = object.as<networking::Ingress>().spec.rules;
  for (const auto& rule : rules) {
    // The number of further rules includes those without a host.
    if (hosts.shown.size() == ShortList::shown_max)
      hosts.count = rules.size();
    else if (!rule.host.empty())
      hosts.add(rule.host);
  }
  out.text(hosts.text("*"));
}

void write_ingress_address(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  std::set<std::string> addresses;
  for (const auto& ingress : object.as<networking::Ingress>().status.loadBalancer.ingress) {
    const auto& address = ingress.ip.empty() ? ingress.hostname : ingress.ip;
    if (!address.empty()) addresses.insert(address);
  }
  out.text(joined({addresses.begin(), addresses.end()}));
}

void write_ingress_ports(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  out.text(object.as<networking::Ingress>().spec.tls.empty() ? "80" : "80, 443");
}

void write_class_parameters(const schema::Box& object, const AgeFormatter& ages,
                            json::Writer& out) {
  const auto& parameters = object.as<networking::IngressClass>().spec.parameters;
  if (!parameters) return out.text(cell_none);
  const std::string group = parameters->apiGroup.value_or("");
  out.text(parameters->kind + (group.empty() ? "" : "." + group) + "/" + parameters->name);
}

// Like Kubernetes, this writes the age too, although no column is defined for it.
void write_address_row(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& address = object.as<networking::IPAddress>();
  std::string text(cell_none);
  if (const auto& parent = address.spec.parentRef) {
    text =
        to_lower(parent->group.empty() ? parent->resource : parent->resource + "." + parent->group);
    if (!parent->namespace_.empty()) text += "/" + parent->namespace_;
    text += "/" + parent->name;
  }
  out.text(address.metadata.name);
  out.text(text);
  out.text(ages(address.metadata.creationTimestamp));
}

void write_class_name(const schema::Box& object, const AgeFormatter& ages, json::Writer& out) {
  const auto& metadata = object.as<networking::IngressClass>().metadata;
  const auto* marked = metadata.annotations.get("ingressclass.kubernetes.io/is-default-class");
  out.text(metadata.name + (marked && *marked == "true" ? " (default)" : ""));
}

void validate_ingress_status(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  const auto& ingress = next.as<networking::Ingress>().status.loadBalancer.ingress;
  for (size_t i = 0; i < ingress.size(); ++i)
    validate_balancer_address(ingress[i].ip, ingress[i].hostname,
                              item_path("status.loadBalancer", "ingress", i), errors);
}

void validate_policy_types(const networking::NetworkPolicySpec& spec, const std::string& path,
                           FieldErrors& errors) {
  if (spec.policyTypes.size() > 2)
    return errors.push_back(schema::invalid(path + ".policyTypes", as_json(spec.policyTypes),
                                            "may not specify more than two policyTypes"));
  for (size_t i = 0; i < spec.policyTypes.size(); ++i)
    add_unless_one_of(errors, item_path(path, "policyTypes", i), spec.policyTypes[i],
                      {"Ingress", "Egress"});
}

constexpr std::string_view old_class = "kubernetes.io/ingress.class";

void validate_new_ingress(const schema::Box& object, FieldErrors& errors) {
  const auto& ingress = object.as<networking::Ingress>();
  const std::string* annotated = ingress.metadata.annotations.get(old_class);
  if (annotated && ingress.spec.ingressClassName.value_or(*annotated) != *annotated)
    add_invalid(errors, join_path("annotations", old_class), *annotated,
                {"must match `ingressClassName` when both are specified"});
}

void validate_new_address(const schema::Box& object, FieldErrors& errors) {
  validate_canonical(object.as<networking::IPAddress>().metadata.name, "metadata.name", errors);
}

void validate_address_update(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  if (const auto& prefix = next.as<networking::IPAddress>().metadata.generateName; !prefix.empty())
    add_invalid(errors, "metadata.generateName", prefix, schema::check_ip(prefix));
}

void warn_of_peers(const std::vector<networking::NetworkPolicyPeer>& peers, const std::string& list,
                   std::vector<std::string>& warnings) {
  for (size_t i = 0; i < peers.size(); ++i) {
    if (!peers[i].ipBlock) continue;
    warn_of_address(peers[i].ipBlock->cidr, item_path("", list, i) + ".ipBlock.cidr", warnings);
    warn_of_addresses(peers[i].ipBlock->except, item_path("", list, i) + ".ipBlock.except",
                      warnings);
  }
}

void warn_of_network_policy(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& spec = object.as<networking::NetworkPolicy>().spec;
  for (size_t i = 0; i < spec.ingress.size(); ++i)
    warn_of_peers(spec.ingress[i].from, item_path("spec", "ingress", i) + ".from", warnings);
  for (size_t i = 0; i < spec.egress.size(); ++i)
    warn_of_peers(spec.egress[i].to, item_path("spec", "egress", i) + ".to", warnings);
}

void warn_of_ingress(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& ingress = object.as<networking::Ingress>();
  if (!ingress.spec.ingressClassName && ingress.metadata.annotations.contains(old_class))
    warnings.push_back("annotation \"" + std::string(old_class) +
                       "\" is deprecated, please use 'spec.ingressClassName' instead");
}

const schema::Rules network_policy_rules[] = {
    rules_of<networking::NetworkPolicySpec, default_policy_types, validate_policy_types>()};
const Cell ingress_cells[] = {{"Hosts", write_ingress_hosts},
                              {"Address", write_ingress_address},
                              {"Ports", write_ingress_ports}};
const Cell ingress_class_cells[] = {{"Name", write_class_name},
                                    {"Parameters", write_class_parameters}};

}  // namespace

const Behaviour networking::NetworkPolicy::behaviour{.rules = network_policy_rules,
                                                     .warn = warn_of_network_policy};
const Behaviour networking::Ingress::behaviour{.validate_create = validate_new_ingress,
                                               .validate_status = validate_ingress_status,
                                               .warn = warn_of_ingress,
                                               .warned_updates = Behaviour::WarnedUpdates::none,
                                               .cells = ingress_cells};
const Behaviour networking::IngressClass::behaviour{.cells = ingress_class_cells};
const Behaviour networking::IPAddress::behaviour{.validate_create = validate_new_address,
                                                 .validate_update = validate_address_update,
                                                 .write_row = write_address_row};

}  // namespace shoal
