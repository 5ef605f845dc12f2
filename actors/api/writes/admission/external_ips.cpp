// The plugin DenyServiceExternalIPs. With an external IP, anybody who may write a Service can
// intercept the cluster's traffic to that address (CVE-2020-8554). Existing addresses may stay.

#include <algorithm>
#include <set>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/service.hpp"

namespace shoal::api {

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
