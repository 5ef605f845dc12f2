#include "node/network/rules/frontends.hpp"

#include <algorithm>
#include <sstream>

#include "actors/routing/node_label.hpp"
#include "schema/kinds/core/service_limits.hpp"

namespace shoal::network {
namespace {

constexpr int32_t default_affinity_s = 3 * 60 * 60;
constexpr size_t backend_combinations_max = 200'000;
// Each port of a Service is compared with all ports of its slices.
constexpr size_t slice_ports_per_combination = 100;

// Older charts use the annotation instead of the field.
std::vector<std::string> source_ranges_of(const core::Service& service) {
  auto ranges = service.spec.loadBalancerSourceRanges;
  const auto* annotated =
      service.metadata.annotations.get("service.beta.kubernetes.io/load-balancer-source-ranges");
  std::istringstream list(ranges.empty() && annotated ? *annotated : "");
  for (std::string text; std::getline(list >> std::ws, text, ',');) ranges.push_back(text);
  // The API accepts spaces around each range.
  for (std::string& text : ranges) std::erase_if(text, [](unsigned char c) { return c <= ' '; });
  return ranges;
}

size_t count_endpoints(const IndexedService& entry) {
  size_t count = 0;
  for (const auto& [key, slice] : entry.slices) count += slice.endpoints.size();
  return count;
}

size_t combinations_of_slices(const IndexedService& entry) {
  size_t ports = 0;
  for (const auto& [key, slice] : entry.slices) ports += 1 + slice.ports.size();
  return entry.service->spec.ports.size() * (ports / slice_ports_per_combination);
}

size_t room_for_endpoints(const IndexedService& entry) {
  const size_t each = std::max<size_t>(core::combinations_per_endpoint(*entry.service), 1);
  const size_t used =
      each * (1 + source_ranges_of(*entry.service).size()) + combinations_of_slices(entry);
  return (core::service_combinations_max - std::min(used, core::service_combinations_max)) / each;
}

// Returns a rank from 0 to 3, or nothing if the endpoint gets no traffic. Ready endpoints come
// first, and among them those of this node.
std::optional<int> rank_of_endpoint(const Slice& slice, const Endpoint& endpoint,
                                    const LocalNode& node) {
  if (slice.headless || (!endpoint.ready && !endpoint.draining)) return std::nullopt;
  return (endpoint.ready ? 0 : 2) + (endpoint.node == node.name ? 0 : 1);
}

// Keeps the endpoints that fit, in the order of their ranks.
IndexedService with_fewer_endpoints(const IndexedService& entry, const LocalNode& node) {
  IndexedService fewer{entry.service};
  size_t room = room_for_endpoints(entry);
  for (const int rank : {0, 1, 2, 3})
    for (const auto& [key, slice] : entry.slices)
      for (const auto& endpoint : slice.endpoints) {
        if (rank_of_endpoint(slice, endpoint, node) != rank) continue;
        if (room == 0) return fewer;
        --room;
        if (!fewer.slices.contains(key)) fewer.slices[key].ports = slice.ports;
        fewer.slices[key].endpoints.push_back(endpoint);
      }
  return fewer;
}

// The endpoints of one port of a Service.
class Candidates {
 public:
  Candidates(const IndexedService& entry, const core::ServicePort& port, const LocalNode& node,
             bool with_headless = false)
      : node_(node) {
    for (const auto& [key, slice] : entry.slices)
      for (const auto& offered : slice.ports) {
        if (slice.headless && !with_headless) continue;
        if (offered.name != port.name || offered.protocol != protocol_name(port.protocol)) continue;
        for (const auto& endpoint : slice.endpoints) all_.emplace_back(&endpoint, offered.number);
      }
  }

  std::vector<Address> serving() const {
    return first_of({[](auto& e) { return e.ready || e.draining; }});
  }
  std::vector<Address> on_this_node() const {
    return first_of({[&](auto& e) { return e.ready && e.node == node_.name; },
                     [&](auto& e) { return e.draining && e.node == node_.name; }});
  }
  std::vector<Address> in_cluster(const std::string& distribution) const {
    const bool by_node = distribution == "PreferSameNode";
    const bool by_zone = !node_.zone.empty() && (by_node || distribution == "PreferSameZone" ||
                                                 distribution == "PreferClose");
    return first_of({[&](auto& e) { return by_node && e.ready && e.node == node_.name; },
                     [&](auto& e) { return by_zone && e.ready && e.zone == node_.zone; },
                     [](auto& e) { return e.ready; }, [](auto& e) { return e.draining; }});
  }

 private:
  // Uses the first filter that accepts any endpoint. Several slices may list the same endpoint.
  std::vector<Address> first_of(
      std::initializer_list<std::function<bool(const Endpoint&)>> filters) const {
    std::set<Address> found;
    for (const auto& accepts : filters) {
      for (const auto& [endpoint, port] : all_)
        if (accepts(*endpoint)) found.insert({endpoint->ip, port});
      if (!found.empty()) break;
    }
    return {found.begin(), found.end()};
  }

  const LocalNode& node_;
  std::vector<std::pair<const Endpoint*, uint16_t>> all_;
};

int32_t affinity_of(const core::ServiceSpec& spec) {
  if (spec.sessionAffinity != "ClientIP") return 0;
  const auto& config = spec.sessionAffinityConfig;
  if (!config || !config->clientIP) return default_affinity_s;
  return config->clientIP->timeoutSeconds.value_or(default_affinity_s);
}

std::optional<std::vector<Ipv4Range>> allowed_sources_of(const core::Service& service) {
  const auto texts = source_ranges_of(service);
  if (texts.empty()) return std::nullopt;
  std::vector<Ipv4Range> ranges;
  for (std::string text : texts) {
    std::erase(text, ' ');  // the API allows padding in this field
    if (const auto range = parse_ipv4_range(text)) ranges.push_back(*range);
  }
  return ranges;
}

void add_external(const core::Service& service,
                  const std::optional<std::vector<Ipv4Range>>& sources, Frontend frontend,
                  std::vector<Frontend>& out) {
  frontend.origin = Frontend::external;
  auto add = [&](const std::string& text) {
    const auto ip = parse_ipv4(text);
    // Loopback and link-local addresses belong to the node.
    if (!ip || text.starts_with("127.") || text.starts_with("169.254.")) return;
    frontend.address = {*ip, frontend.cluster_address.port};
    out.push_back(frontend);
  };
  for (const auto& ip : service.spec.externalIPs) add(ip);
  frontend.origin = Frontend::load_balancer;
  frontend.allowed_sources = sources;
  for (const auto& ingress : service.status.loadBalancer.ingress)
    if (ingress.ipMode != "Proxy") add(ingress.ip);
}

// With a selector or with slices, kube-dns is an ordinary Service for another name server.
bool is_own_name_server(const IndexedService& entry) {
  const auto& metadata = entry.service->metadata;
  return metadata.namespace_ == "kube-system" && metadata.name == "kube-dns" &&
         entry.service->spec.selector.empty() && entry.slices.empty();
}

// A node whose shoald hangs cannot remove itself from its own rules, but it can remove any other
// node that fails. So its pods use the API servers of other nodes, if there are any.
void avoid_own_api_server(const IndexedService& entry, const LocalNode& node, Frontend& frontend) {
  const auto& metadata = entry.service->metadata;
  if (metadata.namespace_ != "default" || metadata.name != "kubernetes") return;
  const auto is_own = [&](const Address& each) { return each.ip == node.ip; };
  if (!std::ranges::all_of(frontend.backends, is_own)) std::erase_if(frontend.backends, is_own);
}

// The proxy finds the Gateway by the original destination of a connection, which only the node that
// has translated it knows. A node without a proxy sends the packets to the node that announces it.
std::vector<Frontend> gateway_frontends(const core::Service& service, const LocalNode& node) {
  std::vector<Frontend> out;
  const auto sources = allowed_sources_of(service);
  for (const auto& port : service.spec.ports) {
    const auto proxy = node.ingress.find(port.port);
    if (proxy == node.ingress.end() || protocol_name(port.protocol) != "tcp") continue;
    Frontend frontend;
    frontend.cluster_address = {*parse_ipv4(service.spec.clusterIP), uint16_t(port.port)};
    frontend.protocol = "tcp";
    frontend.backends = frontend.serving = {proxy->second};
    frontend.local_backends = frontend.backends;
    add_external(service, sources, std::move(frontend), out);
  }
  return out;
}

}  // namespace

bool is_too_large(const IndexedService& entry) {
  return parse_ipv4(entry.service->spec.clusterIP) &&
         std::max<size_t>(count_endpoints(entry), 1) > room_for_endpoints(entry);
}

bool has_too_many_backends(const IndexedService& entry) {
  return entry.service->spec.ports.size() * count_endpoints(entry) + combinations_of_slices(entry) >
         backend_combinations_max;
}

std::vector<Address> backends_of(const IndexedService& entry, const core::ServicePort& port,
                                 const LocalNode& node) {
  return Candidates(entry, port, node, /*with_headless=*/true)
      .in_cluster(entry.service->spec.trafficDistribution.value_or(""));
}

bool has_frontends(const IndexedService& entry) {
  const auto& spec = entry.service->spec;
  return spec.type != "ExternalName" && parse_ipv4(spec.clusterIP) &&
         room_for_endpoints(entry) > 0 &&
         !entry.service->metadata.labels.contains("service.kubernetes.io/service-proxy-name");
}

std::vector<Frontend> frontends_of(const IndexedService& entry, const LocalNode& node,
                                   const OpenPorts& open) {
  if (!has_frontends(entry)) return {};
  if (entry.service->metadata.labels.contains(routing::gateway_service_label))
    return gateway_frontends(*entry.service, node);
  if (is_too_large(entry)) return frontends_of(with_fewer_endpoints(entry, node), node, open);
  const auto& spec = entry.service->spec;
  const auto cluster_ip = parse_ipv4(spec.clusterIP);
  const auto sources = allowed_sources_of(*entry.service);
  const auto granted = controllers::granted_ports(*entry.service);
  std::vector<Frontend> out;
  for (const auto& port : spec.ports) {
    const Candidates candidates(entry, port, node);
    Frontend frontend;
    frontend.address = frontend.cluster_address = {*cluster_ip, static_cast<uint16_t>(port.port)};
    frontend.protocol = protocol_name(port.protocol);
    frontend.backends = candidates.in_cluster(spec.trafficDistribution.value_or(""));
    frontend.serving = candidates.serving();
    if (port.port == 53 && is_own_name_server(entry)) {
      frontend.backends = frontend.serving = {{node.dns_ip, 53}};
      frontend.local_backends.emplace();  // other machines must not use the node as a resolver
    }
    avoid_own_api_server(entry, node, frontend);
    frontend.affinity_s = affinity_of(spec);
    out.push_back(frontend);
    if (spec.internalTrafficPolicy == "Local") out.back().backends = candidates.on_this_node();

    if (spec.externalTrafficPolicy == "Local") frontend.local_backends = candidates.on_this_node();
    frontend.address = {node.ip, static_cast<uint16_t>(port.nodePort)};
    // A port outside of the range could be one of the machine's own.
    if (port.nodePort >= node_port_first && port.nodePort <= node_port_last) {
      out.push_back(frontend);
      if (node.behind_nat) out.emplace_back(frontend).address.ip = node.member_ip();
    }
    add_external(*entry.service, sources, frontend, out);
    const std::string name = controllers::port_text(port.port, port.protocol);
    if (!granted.contains(name) || !open.ports.contains(name)) continue;
    frontend.origin = Frontend::load_balancer;
    frontend.allowed_sources = sources;
    for (const uint32_t ip : open.ips) {
      frontend.address = {ip, frontend.cluster_address.port};
      out.push_back(frontend);
    }
  }
  return out;
}

}  // namespace shoal::network
