#include "schema/kinds/core/service.hpp"

#include <set>

#include "schema/kinds/common/addresses.hpp"
#include "schema/kinds/common/cells.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/validation.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal {
namespace {

// clusterIP is the old name of the first of clusterIPs: a change of one of them changes both.
// Fields that the update omits keep their values.
void prepare_service_update(schema::Box& next, const schema::Box& old) {
  auto& spec = next.as<core::Service>().spec;
  const auto& before = old.as<core::Service>().spec;
  if (spec.type != "LoadBalancer") next.as<core::Service>().status.loadBalancer.ingress.clear();
  if (spec.type != "ExternalName" && spec.clusterIPs.empty() && !spec.clusterIP.empty())
    spec.clusterIPs = before.clusterIPs;
  const bool same_list = spec.clusterIPs == before.clusterIPs;
  if (spec.clusterIP != before.clusterIP && same_list) {
    if (spec.clusterIP.empty())
      spec.clusterIPs.clear();
    else if (spec.clusterIPs.empty())
      spec.clusterIPs = {spec.clusterIP};
    else
      spec.clusterIPs.front() = spec.clusterIP;
  } else if (spec.clusterIP == before.clusterIP && !same_list && spec.clusterIPs.empty()) {
    spec.clusterIPs = before.clusterIPs;
  }
  if (spec.type == "ExternalName") return;
  if (spec.clusterIP.empty()) spec.clusterIP = before.clusterIP;
  if (spec.clusterIPs.empty() && spec.clusterIP == before.clusterIP)
    spec.clusterIPs = before.clusterIPs;
  if (spec.ipFamilies.empty()) spec.ipFamilies = before.ipFamilies;
  if (!spec.ipFamilyPolicy) spec.ipFamilyPolicy = before.ipFamilyPolicy;
}

bool is_headless(const core::ServiceSpec& spec) {
  return spec.clusterIPs.size() == 1 && spec.clusterIPs.front() == "None";
}

// A Service keeps its first address and IP family. The second ones can be added and removed.
struct DualStackField {
  const char* list;  // the name of the field
  const char* singular;
  const std::vector<std::string>&next, &old;
};

void validate_dual_stack_change(const DualStackField& field, const core::ServiceSpec& spec,
                                FieldErrors& errors) {
  const std::string first = std::string("spec.") + field.list + "[0]";
  const std::string shown = field.next.empty() ? "null" : as_json(field.next);
  if (field.next.empty() && !field.old.empty())
    errors.push_back(schema::invalid(
        first, shown, std::string("primary ") + field.singular + " can not be unset"));
  else if (!field.old.empty() && field.next.front() != field.old.front())
    errors.push_back(schema::invalid(first, shown, "may not change once set"));
  if (field.next.size() == 1 && field.old.size() == 2 && spec.ipFamilyPolicy != "SingleStack")
    errors.push_back(
        schema::invalid("spec.ipFamilyPolicy", schema::quoted(spec.ipFamilyPolicy.value_or("")),
                        std::string("must be set to 'SingleStack' when releasing the secondary ") +
                            field.singular));
}

void validate_service_update(const schema::Box& next, const schema::Box& old, FieldErrors& errors) {
  const auto &spec = next.as<core::Service>().spec, &before = old.as<core::Service>().spec;
  const bool balanced = spec.type == "LoadBalancer" && before.type == "LoadBalancer";
  const auto checked = [](const core::ServiceSpec& one) {
    return one.type == "LoadBalancer" && one.externalTrafficPolicy == "Local";
  };
  if (balanced && spec.loadBalancerClass != before.loadBalancerClass)
    errors.push_back(
        schema::invalid("spec.loadBalancerClass",
                        spec.loadBalancerClass ? schema::quoted(*spec.loadBalancerClass) : "null",
                        "may not change once set"));
  if (checked(spec) && checked(before) && spec.healthCheckNodePort != before.healthCheckNodePort)
    errors.push_back(schema::forbidden("spec.healthCheckNodePort", "field is immutable"));
  if (spec.type == "ExternalName" || before.type == "ExternalName") return;
  if (is_headless(spec) && is_headless(before)) return;
  validate_dual_stack_change({"clusterIPs", "clusterIP", spec.clusterIPs, before.clusterIPs}, spec,
                             errors);
  if (!is_headless(spec) && !is_headless(before))
    validate_dual_stack_change({"ipFamilies", "ipFamily", spec.ipFamilies, before.ipFamilies}, spec,
                               errors);
}

void validate_service_status(const schema::Box& next, const schema::Box&, FieldErrors& errors) {
  const auto& service = next.as<core::Service>();
  const auto& ingress = service.status.loadBalancer.ingress;
  if (service.spec.type != "LoadBalancer" && !ingress.empty())
    return errors.push_back(schema::forbidden(
        "status.loadBalancer.ingress", "may only be used when `spec.type` is 'LoadBalancer'"));
  for (size_t i = 0; i < ingress.size(); ++i) {
    const std::string place = item_path("status.loadBalancer", "ingress", i);
    if (ingress[i].ip.empty() && ingress[i].ipMode)
      errors.push_back(
          schema::forbidden(place + ".ipMode", "may not be specified when `ip` is not set"));
    else if (ingress[i].ipMode)
      add_unless_one_of(errors, place + ".ipMode", *ingress[i].ipMode, {"Proxy", "VIP"});
    validate_balancer_address(ingress[i].ip, ingress[i].hostname, place, errors);
  }
}

void warn_of_service(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& spec = object.as<core::Service>().spec;
  const auto warn_if = [&](bool applies, const char* warning) {
    if (applies) warnings.emplace_back(warning);
  };
  const bool headless = spec.type == "ClusterIP" && spec.clusterIP == "None";
  const bool is_alias = spec.type == "ExternalName", external = !spec.externalIPs.empty();
  warn_if(object.as<core::Service>().metadata.annotations.contains(
              "service.kubernetes.io/topology-aware-hints"),
          "annotation service.kubernetes.io/topology-aware-hints is deprecated, please use "
          "service.kubernetes.io/topology-mode instead");
  warn_if(headless && !spec.loadBalancerIP.empty(),
          "spec.loadBalancerIP is ignored for headless services");
  warn_if(headless && external, "spec.externalIPs is ignored for headless services");
  warn_if(headless && spec.sessionAffinity != "None",
          "spec.SessionAffinity is ignored for headless services");
  warn_if(external && !headless && !is_alias,
          "spec.externalIPs is deprecated and may no longer be implemented in some clusters");
  warn_if(external && is_alias, "spec.externalIPs is ignored when spec.type is \"ExternalName\"");
  warn_if(!is_alias && !spec.externalName.empty(),
          "spec.externalName is ignored when spec.type is not \"ExternalName\"");
  for (size_t i = 0; i < spec.externalIPs.size(); ++i)
    if (spec.externalIPs[i].find(':') != std::string::npos)
      warnings.push_back(item_path("spec", "externalIPs", i) +
                         ": has no effect: nodes accept only IPv4 addresses for Services");
  warn_of_addresses(spec.externalIPs, "spec.externalIPs", warnings);
  warn_of_address(spec.loadBalancerIP, "spec.loadBalancerIP", warnings);
  warn_of_addresses(spec.loadBalancerSourceRanges, "spec.loadBalancerSourceRanges", warnings);
  if (spec.trafficDistribution == "PreferClose")
    warnings.push_back(
        "spec.trafficDistribution: \"PreferClose\" is deprecated; use \"PreferSameZone\"");
}

// Addresses of the load balancer: each once, sorted.
std::vector<std::string> balancer_addresses(const core::Service& service) {
  std::set<std::string> addresses;
  for (const auto& ingress : service.status.loadBalancer.ingress) {
    const auto& address = ingress.ip.empty() ? ingress.hostname : ingress.ip;
    if (!address.empty()) addresses.insert(address);
  }
  return {addresses.begin(), addresses.end()};
}

std::string external_text(const core::Service& service) {
  const auto& spec = service.spec;
  if (spec.type == "ExternalName") return spec.externalName;
  if (spec.type != "LoadBalancer") return std::string(or_else(joined(spec.externalIPs), cell_none));
  auto addresses = balancer_addresses(service);
  addresses.insert(addresses.end(), spec.externalIPs.begin(), spec.externalIPs.end());
  return std::string(or_else(joined(addresses), "<pending>"));
}

std::string ports_text(const core::Service& service) {
  std::vector<std::string> ports;
  for (const auto& port : service.spec.ports) {
    auto text = std::to_string(port.port);
    if (port.nodePort != 0) text += ":" + std::to_string(port.nodePort);
    ports.push_back(text + "/" + port.protocol);
  }
  return std::string(or_else(joined(ports), cell_none));
}

void service_cells(const schema::Box& row, const AgeFormatter& ages, json::Writer& out) {
  const auto& service = row.as<core::Service>();
  const auto& spec = service.spec;
  out.text(service.metadata.name);
  out.text(spec.type);
  out.text(spec.clusterIPs.empty() ? or_else(spec.clusterIP, cell_none)
                                   : std::string_view(spec.clusterIPs.front()));
  out.text(external_text(service));
  out.text(ports_text(service));
  out.text(ages(service.metadata.creationTimestamp));
  auto selector = schema::LabelSelector::of(spec.selector).to_string();
  out.text(or_else(selector, cell_none));
}

}  // namespace

const Behaviour core::Service::behaviour{.prepare_update = prepare_service_update,
                                         .validate_update = validate_service_update,
                                         .validate_status = validate_service_status,
                                         .warn = warn_of_service,
                                         .write_row = service_cells};

}  // namespace shoal
