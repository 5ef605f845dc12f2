// Finds the pod or the page of a node that a request for the proxy subresource leads to.

#include <algorithm>

#include "actors/api/access/request/errors.hpp"
#include "actors/api/rest/connect.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/core/service.hpp"
#include "schema/kinds/discovery/discovery.hpp"

namespace shoal::api {
namespace {

// In the order of KubeletRequest::Page.
constexpr std::string_view kubelet_paths[] = {
    "/healthz",          "/pods",          "/stats/summary", "/metrics", "/metrics/resource",
    "/metrics/cadvisor", "/metrics/probes"};

// [SCHEME:]NAME[:PORT], the form in which the path names the object.
struct ProxiedName {
  bool tls = false;
  std::string name;
  std::string port;
};

std::optional<ProxiedName> parse_proxied_name(std::string_view text) {
  const auto colons = std::ranges::count(text, ':');
  std::string_view scheme;
  if (colons == 2) {
    scheme = text.substr(0, text.find(':'));
    text.remove_prefix(scheme.size() + 1);
  }
  const std::string name(text.substr(0, text.find(':')));
  const bool known_scheme = scheme.empty() || scheme == "http" || scheme == "https";
  if (colons > 2 || name.empty() || !known_scheme) return std::nullopt;
  return ProxiedName{scheme == "https", name,
                     std::string(colons ? text.substr(name.size() + 1) : "")};
}

// A forged pod status must not lead to the node's localhost or to the metadata service of a cloud.
// Pods of a cluster without root have other loopback addresses than 127.0.0.0/16.
bool may_proxy_to(const std::string& text) {
  const auto address = parse_ipv4(text);
  if (!address) return false;
  const uint32_t first = *address >> 24, second = *address >> 16 & 255;
  return first != 0 && first < 224 && !(first == 127 && second == 0) &&
         !(first == 169 && second == 254);
}

uint16_t default_port(const core::Pod& pod, bool tls) {
  for (const auto& container : pod.spec.containers)
    if (!container.ports.empty())
      return static_cast<uint16_t>(container.ports.front().containerPort);
  return tls ? 443 : 80;
}

Result<ProxyTarget> pod_target(const Target& target, const ProxiedName& wanted,
                               const objects::View& view) {
  const auto pod = view.get<core::Pod>(target.namespace_, wanted.name);
  if (!pod) return not_found({"", "pods", "Pod"}, wanted.name);
  // The address of a pod that has ended may already belong to another pod.
  const bool ended = pod->status.phase == "Succeeded" || pod->status.phase == "Failed";
  if (ended || !may_proxy_to(pod->status.podIP)) return bad_request("address not allowed");
  const uint16_t port =
      wanted.port.empty() ? default_port(*pod, wanted.tls) : port_number(wanted.port);
  if (port == 0) return bad_request("invalid pod request \"" + target.name + "\"");
  return ProxyTarget{wanted.tls, pod->status.podIP, port, {}, {}};
}

// Users can write any address into an EndpointSlice, so only addresses of pods are used.
bool is_ready_pod(const discovery::Endpoint& endpoint, std::string_view namespace_,
                  const objects::View& view) {
  if (!endpoint.conditions.ready.value_or(true) || endpoint.addresses.empty()) return false;
  if (!endpoint.targetRef) return false;
  const auto pod = view.get<core::Pod>(namespace_, endpoint.targetRef->name);
  return pod && pod->status.podIP == endpoint.addresses.front() && may_proxy_to(pod->status.podIP);
}

Result<ProxyTarget> service_target(const Target& target, ProxiedName wanted,
                                   const objects::View& view, uint64_t choice) {
  const auto service = view.get<core::Service>(target.namespace_, wanted.name);
  if (const int32_t number = port_number(wanted.port)) {
    if (!service) return not_found({"", "services", "Service"}, wanted.name);
    const auto port = std::ranges::find(service->spec.ports, number, &core::ServicePort::port);
    if (port == service->spec.ports.end())
      return Status(Code::unavailable, "no service port " + wanted.port + " found for service \"" +
                                           wanted.name + "\"");
    wanted.port = port->name;
  }
  std::vector<ProxyTarget> found;
  for (const auto& slice : view.list<discovery::EndpointSlice>(target.namespace_)) {
    const auto* owner = slice->metadata.labels.get("kubernetes.io/service-name");
    if (!owner || *owner != wanted.name) continue;
    for (const auto& port : slice->ports) {
      if (port.name.value_or("") != wanted.port || !port.port) continue;
      for (const auto& endpoint : slice->endpoints)
        if (is_ready_pod(endpoint, target.namespace_, view))
          found.push_back(
              {wanted.tls, endpoint.addresses.front(), static_cast<uint16_t>(*port.port), {}, {}});
    }
  }
  if (found.empty() || !service)
    return Status(Code::unavailable, "no endpoints available for service \"" + target.name + "\"");
  return found[choice % found.size()];
}

}  // namespace

uint16_t port_number(std::string_view text) {
  return parse_integer<uint16_t>(text).value_or(0);
}

Result<ProxyTarget> find_proxy_target(const Call& call, const objects::View& view,
                                      uint64_t choice) {
  const Target& target = call.target;
  const auto wanted = parse_proxied_name(target.name);
  if (!wanted)
    return bad_request("invalid " + std::string(call.kind->singular) + " request \"" + target.name +
                       "\"");
  if (target.plural == "pods") return pod_target(target, *wanted, view);
  return service_target(target, *wanted, view, choice);
}

Result<KubeletRequest> find_kubelet_page(const Call& call, const objects::View& view,
                                         std::string_view path) {
  const auto wanted = parse_proxied_name(call.target.name);
  if (!wanted) return bad_request("invalid node request \"" + call.target.name + "\"");
  const auto node = view.get<core::Node>("", wanted->name);
  if (!node) return not_found({"", "nodes", "Node"}, wanted->name);
  // Some clients name the usual port without looking at the node's status.
  if (!wanted->port.empty() && wanted->port != "10250" &&
      wanted->port != std::to_string(node->status.daemonEndpoints.kubeletEndpoint.Port))
    return Status(Code::not_found, "the proxy of a node reaches only the port of the kubelet API");
  return kubelet_request(wanted->name, call.method, path);
}

Result<KubeletRequest> kubelet_request(std::string node, std::string_view method,
                                       std::string_view path) {
  if (path.ends_with('/')) path.remove_suffix(1);
  const auto* found = std::ranges::find(kubelet_paths, path);
  if (found == std::end(kubelet_paths)) {
    std::string message = "shoal serves only these paths of the kubelet API:";
    for (const auto each : kubelet_paths) (message += " ") += each;
    return Status(Code::not_found, message);
  }
  if (method != "GET") return method_not_allowed();
  return KubeletRequest{std::move(node), KubeletRequest::Page(found - kubelet_paths)};
}

std::string KubeletRequest::forwarded_url() const {
  return "/api/v1/nodes/" + node + "/proxy" + std::string(kubelet_paths[size_t(page)]) + "?" +
         std::string(admitted_parameter) + "=";
}

}  // namespace shoal::api
