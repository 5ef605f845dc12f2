// Diagnoses a Service or an Ingress. It reads only objects, and sends no request to either.

#include "actors/api/writes/obstacles/obstacles.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "tools/operations/advice/why_parts.hpp"

namespace shoal::advice {
namespace {

bool has_ready_endpoint(const objects::View& view, const meta::ObjectMeta& service) {
  for (const auto& slice : view.list<discovery::EndpointSlice>(service.namespace_)) {
    const auto* owner = slice->metadata.labels.get("kubernetes.io/service-name");
    if (!owner || *owner != service.name) continue;
    for (const auto& endpoint : slice->endpoints)
      if (endpoint.conditions.ready.value_or(true)) return true;
  }
  return false;
}

std::optional<Diagnosis> why_no_endpoints(const objects::View& view, const core::Service& service) {
  if (service.spec.type == "ExternalName" || has_ready_endpoint(view, service.metadata))
    return std::nullopt;
  return Diagnosis{"NoEndpoints",
                   "Service " + service.metadata.name + " has no ready endpoints",
                   {service.spec.selector.empty()
                        ? "Give it a selector, or create an EndpointSlice for it."
                        : "Check that its selector matches pods, and that they are ready."}};
}

std::set<std::string> backends_of(const networking::IngressSpec& spec) {
  std::set<std::string> names;
  if (spec.defaultBackend && spec.defaultBackend->service)
    names.insert(spec.defaultBackend->service->name);
  for (const auto& rule : spec.rules)
    if (rule.http)
      for (const auto& path : rule.http->paths)
        if (path.backend.service) names.insert(path.backend.service->name);
  return names;
}

}  // namespace

Diagnosis diagnosis_of(std::string cause, const std::vector<Obstacle>& obstacles) {
  Diagnosis diagnosis{std::move(cause), obstacles.front().problem};
  for (const auto& each : obstacles) {
    diagnosis.details.push_back(
        fmt::format("It {}: {}: {}.", each.verdict, each.field, each.problem));
    diagnosis.fixes.push_back(each.field + ": " + each.remedy + ".");
  }
  return diagnosis;
}

Diagnosis why(const objects::View& view, const core::Service& service) {
  if (service.spec.type == "LoadBalancer" && service.status.loadBalancer.ingress.empty()) {
    // A view without the nodes lacks the pool too.
    const bool needs_nodes = view.list<core::Node>("").empty();
    auto findings = api::examine_service(view, service);
    if (!needs_nodes && !findings.obstacles.empty())
      return diagnosis_of("NoAddress", findings.obstacles);
    findings.notes.push_back(last_event(view, service.metadata, "AllocationFailed"));
    return {.cause = "NoAddress",
            .summary = "it has no address yet",
            .details = std::move(findings.notes),
            .needs_nodes = needs_nodes};
  }
  if (service.spec.type == "ExternalName")
    return healthy("it is an alias for " + service.spec.externalName + ", which was not examined");
  return why_no_endpoints(view, service).value_or(healthy("it has ready endpoints"));
}

Diagnosis why(const objects::View& view, const networking::Ingress& ingress) {
  const auto& metadata = ingress.metadata;
  if (const auto findings = api::examine_ingress(view, ingress); !findings.obstacles.empty())
    return diagnosis_of("NotServed", findings.obstacles);
  if (ingress.status.loadBalancer.ingress.empty())
    return {"NoAddress",
            "it has no address yet",
            {"Check that the controller of its class runs. That of shoal needs a ready replica "
             "with --manage-network or --listen-http."}};
  for (const auto& name : backends_of(ingress.spec)) {
    const auto service = view.get<core::Service>(metadata.namespace_, name);
    if (!service)
      return {"NoEndpoints",
              "Service " + name + " was not found",
              {"Create the Service, or correct the backend."}};
    if (auto problem = why_no_endpoints(view, *service))
      return found_in("service/" + name, std::move(*problem));
  }
  if (auto closed = last_event(view, metadata, "RouteClosed"); !closed.empty())
    return {"NotServed",
            "an Event says that its routes are closed",
            {"Correct what the Event names. If you have done so, the Event is outdated."},
            {std::move(closed)}};
  auto diagnosis = healthy("it has an address, and its Services have ready endpoints");
  diagnosis.details = {last_event(view, metadata, "PartlyIgnored")};
  return diagnosis;
}

}  // namespace shoal::advice
