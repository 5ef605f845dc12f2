#include "actors/api/aggregator/rules/api_services.hpp"

#include <algorithm>

#include "schema/kinds/core/service.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::aggregator {
namespace {

using Condition = apiregistration::APIServiceCondition;

Condition condition_of(const APIService& api) {
  const auto found = std::ranges::find(api.status.conditions, "Available", &Condition::type);
  return found == api.status.conditions.end() ? Condition() : *found;
}

webhook::Address address_of(const APIService& api) {
  const auto& service = *api.spec.service;
  const int32_t port = service.port.value_or(443);
  return {"https://" + service.name + "." + service.namespace_ + ".svc:" + std::to_string(port) +
              "/apis/" + api.spec.group + "/" + api.spec.version,
          {},
          service.namespace_,
          service.name,
          port};
}

}  // namespace

ApiServices ApiServices::derive(const objects::View& view) {
  ApiServices found;
  for (const auto& api : view.list<APIService>("")) {
    if (api->spec.service)
      found.remote[api->metadata.name] = api;
    else if (condition_of(*api).reason != local_availability().reason)
      found.unmarked_local.push_back(api);
  }
  return found;
}

Availability local_availability() {
  return {true, "Local", "Local APIServices are always available"};
}

Availability passed_check() {
  return {true, "Passed", "all checks passed"};
}

Availability failed_check(const APIService& api, std::string_view why) {
  return {false, "FailedDiscoveryCheck",
          "failing or missing response from " + address_of(api).url + ": " + std::string(why)};
}

Availability missing_server(const APIService& api, const objects::View& view) {
  const auto address = address_of(api);
  const std::string named =
      "service/" + address.service + " in \"" + address.service_namespace + "\"";
  const auto service = view.get<core::Service>(address.service_namespace, address.service);
  if (!service) return {false, "ServiceNotFound", named + " is not present"};
  const auto port =
      std::ranges::find(service->spec.ports, address.service_port, &core::ServicePort::port);
  if (port == service->spec.ports.end())
    return {false, "ServicePortError",
            named + " is not listening on port " + std::to_string(address.service_port)};
  return {
      false, "MissingEndpoints",
      "endpointslices for " + named + " have no addresses with port name \"" + port->name + "\""};
}

Result<webhook::Destination> find_server(const APIService& api, const objects::View& view,
                                         uint64_t choice) {
  return webhook::destination_of(address_of(api), view, choice);
}

bool is_available(const APIService& api) {
  return condition_of(api).status == "True";
}

void plan_condition(const APIService& api, const Availability& found, WallTime now,
                    objects::Plan& plan) {
  const Condition old = condition_of(api);
  Condition next = old;
  next.type = "Available";
  next.status = found.available ? "True" : "False";
  next.reason = found.reason;
  next.message = found.message;
  if (next == old) return;
  if (next.status != old.status)
    next.lastTransitionTime = shoal::api::Time::from_unix_ns(to_unix_ns(now));
  APIService changed = api;
  auto& conditions = changed.status.conditions;
  std::erase(conditions, old);
  conditions.insert(conditions.begin(), std::move(next));
  plan.units.push_back(
      objects::unit_of(objects::update_status_of(std::move(changed)), found.reason));
}

}  // namespace shoal::aggregator
