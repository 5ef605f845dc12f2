#include "actors/api/writes/webhook/destination.hpp"

#include <algorithm>
#include <charconv>

#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/discovery/discovery.hpp"

namespace shoal::webhook {
namespace {

constexpr std::string_view scheme = "https://";
constexpr std::string_view service_label = "kubernetes.io/service-name";
constexpr uint16_t https_port = 443;

// Removes empty and relative parts of the path, as the clients of kube-apiserver do. Servers in Go
// answer with a redirect to a path that contains them.
std::string clean_path(std::string_view target) {
  const size_t query = std::min(target.find('?'), target.size());
  std::string path;
  for (auto rest = target.substr(0, query); !rest.empty();) {
    const size_t end = std::min(rest.find('/'), rest.size());
    const auto part = rest.substr(0, end);
    rest.remove_prefix(std::min(end + 1, rest.size()));
    if (part == "..")
      path.resize(path.empty() ? 0 : path.rfind('/'));
    else if (!part.empty() && part != ".")
      path.append("/").append(part);
  }
  if (path.empty()) path = "/";
  return path.append(target.substr(query));
}

struct Endpoint {
  std::string host;
  uint16_t port = 0;
};

std::vector<Endpoint> endpoints_of(const objects::View& view, const core::Service& service,
                                   const std::string& port_name) {
  std::vector<Endpoint> found;
  for (const auto& slice : view.list<discovery::EndpointSlice>(service.metadata.namespace_)) {
    const auto* owner = slice->metadata.labels.get(service_label);
    if (!owner || *owner != service.metadata.name) continue;
    for (const auto& port : slice->ports) {
      if (port.name.value_or("") != port_name || !port.port) continue;
      for (const auto& endpoint : slice->endpoints)
        if (endpoint.conditions.ready.value_or(true) && !endpoint.addresses.empty())
          found.push_back({endpoint.addresses.front(), static_cast<uint16_t>(*port.port)});
    }
  }
  return found;
}

Status unavailable(std::string why) {
  return {Code::unavailable, std::move(why)};
}

}  // namespace

Result<Destination> destination_of_url(std::string_view url) {
  const Status invalid{Code::bad_request, "the URL is not valid"};
  if (!url.starts_with(scheme)) return invalid;
  url.remove_prefix(scheme.size());
  const size_t slash = url.find('/');
  Destination found;
  found.path = clean_path(slash == std::string_view::npos ? "/" : url.substr(slash));
  found.authority = url.substr(0, slash);
  std::string_view host = found.authority;
  found.port = https_port;
  const size_t colon = host.rfind(':');
  if (colon != std::string_view::npos && host.find(']', colon) == std::string_view::npos) {
    const auto port = host.substr(colon + 1);
    const auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), found.port);
    if (error != std::errc() || end != port.data() + port.size()) return invalid;
    host = host.substr(0, colon);
  }
  if (host.starts_with('[') && host.ends_with(']')) host = host.substr(1, host.size() - 2);
  if (host.empty()) return invalid;
  found.host = found.server_name = host;
  return found;
}

Result<Destination> destination_of(const Address& address, const objects::View& view,
                                   uint64_t choice) {
  SHOAL_ASSIGN(Destination found, destination_of_url(address.url));
  if (address.service.empty()) return found;
  const auto service = view.get<core::Service>(address.service_namespace, address.service);
  if (!service) return unavailable("service \"" + address.service + "\" not found");
  if (service->spec.type == "ExternalName") {
    found.host = service->spec.externalName;
    return found;
  }
  const auto& ports = service->spec.ports;
  const auto port = std::ranges::find(ports, address.service_port, &core::ServicePort::port);
  if (port == ports.end())
    return unavailable("no service port " + std::to_string(address.service_port) +
                       " found for service \"" + address.service + "\"");
  const auto endpoints = endpoints_of(view, *service, port->name);
  if (endpoints.empty())
    return unavailable("no endpoints available for service \"" + address.service + "\"");
  const Endpoint& chosen = endpoints[choice % endpoints.size()];
  found.host = chosen.host;
  found.port = chosen.port;
  found.server_name = address.service + "." + address.service_namespace + ".svc";
  return found;
}

}  // namespace shoal::webhook
