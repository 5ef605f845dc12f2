// The plugin DenyServiceExternalIPs. With an external IP, anybody who may write a Service can
// intercept the cluster's traffic to that address (CVE-2020-8554). Existing addresses may stay.
//
// The plugin ExternalIPOwnership, which Kubernetes does not have. A node gives a port of an
// external IP to only one Service, so a Service must not add one that another namespace uses.

#include <algorithm>
#include <set>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::api {
namespace {

// Returns texts such as "192.0.2.1:80/TCP". Nodes ignore addresses of IPv6.
std::set<std::string> external_ports_of(const core::Service& service) {
  std::set<std::string> all;
  for (const auto& text : service.spec.externalIPs)
    if (const auto ip = parse_ipv4(text))
      for (const auto& port : service.spec.ports)
        all.insert(print_ipv4(*ip) + ":" + std::to_string(port.port) + "/" + port.protocol);
  return all;
}

}  // namespace

Status check_external_ip_ownership(AdmissionRequest& request) {
  if (!request.creates<core::Service>() && !request.updates<core::Service>()) return {};
  auto added = external_ports_of(request.object->as<core::Service>());
  if (request.old)
    for (const auto& each : external_ports_of(request.old->as<core::Service>())) added.erase(each);
  if (added.empty()) return {};
  for (const auto& other : request.view.list<core::Service>("")) {
    if (other->metadata.namespace_ == request.namespace_) continue;
    for (const auto& each : external_ports_of(*other))
      if (added.contains(each))
        return refuse(request, "a Service of another namespace uses " + each +
                                   "; choose another external IP or port");
  }
  // Of two concurrent writes that add the same port, the second one is planned again.
  std::set<std::string> counters;
  for (const auto& each : added) counters.insert(counter_of("external-ips/", each));
  for (const auto& counter : counters) {
    require_unchanged(request, counter);
    request.planned.transaction.records.push_back(log::record::CounterAdd{counter, 1});
  }
  return {};
}

Status deny_external_ips(AdmissionRequest& request) {
  if (!request.creates<core::Service>() && !request.updates<core::Service>()) return {};
  std::set<std::string_view> existing;
  if (request.old)
    for (const auto& ip : request.old->as<core::Service>().spec.externalIPs) existing.insert(ip);
  if (std::ranges::all_of(request.object->as<core::Service>().spec.externalIPs,
                          [&](const std::string& ip) { return existing.contains(ip); }))
    return {};
  return refuse(request, "Use of external IPs is denied by admission control");
}

}  // namespace shoal::api
