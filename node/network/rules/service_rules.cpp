#include "node/network/rules/service_rules.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "node/network/rules/address_set.hpp"

namespace shoal::network {
namespace {

constexpr std::string_view destination = "ip daddr . meta l4proto . th dport";
// The bit that kube-proxy uses, and that other programs therefore leave alone.
constexpr std::string_view masquerade_bit = "0x4000";

// Connections are looked up in one of two maps. `local` is for clients that are not on this node
// and Services with externalTrafficPolicy Local; it keeps the address of the client.
constexpr std::string_view cluster_scope = "cluster", local_scope = "local";

Items fixed_items(const LocalNode& node) {
  const std::string pods = node.pod_range.to_string();
  const std::string remote = "ip saddr != " + pods + " fib saddr type != local";
  Items items;
  for (const char* map : {"cluster-services", "local-services", "firewalls"})
    items.map(map, "type ipv4_addr . inet_proto . inet_service : verdict");
  items.set("hairpins", "type ipv4_addr . ipv4_addr");
  items.set("nodes", "type ipv4_addr");
  items.chain("refuse", {"meta l4proto tcp reject with tcp reset", "reject"});
  // Replies must return through this node. Those to its own pods do so anyway.
  items.chain("mark-remote",
              {fmt::format("ip saddr != {} meta mark set meta mark | {}", pods, masquerade_bit)});
  // The first translation of a connection is final, even if it changes nothing. This keeps the
  // connection from the rules for host ports, which come later and match every local address.
  items.chain("keep-destination", {"dnat to ip daddr"});
  items.chain("external-ip", {"fib daddr type local accept"});
  std::vector<std::string> rules, last_rules;
  for (const auto port : node.own_ports) {
    rules.push_back(fmt::format("ip daddr @nodes tcp dport {} goto keep-destination", port));
    last_rules.push_back(
        fmt::format("tcp dport {} fib daddr type local goto keep-destination", port));
  }
  if (node.vxlan) rules.push_back(fmt::format("ip daddr @nodes udp dport {} return", vxlan_port));
  rules.insert(rules.end(),
               {fmt::format("ip daddr {} {} drop", print_ipv4(node.dns_ip), remote),
                fmt::format("ip daddr {} goto keep-destination", print_ipv4(node.dns_ip)),
                fmt::format("{} vmap @firewalls", destination),
                fmt::format("{} {} vmap @local-services", remote, destination),
                fmt::format("{} vmap @cluster-services", destination)});
  rules.insert(rules.end(), last_rules.begin(), last_rules.end());
  // A packet can be in this chain while the table is replaced, for example after a restart. The
  // kernel then finds no element in any map of the old table, not even in this constant one. Such a
  // packet must not be refused; the client sends it again, and the new table translates it.
  rules.push_back("ip daddr & 0.0.0.0 vmap { 0.0.0.0 : goto unassigned }");
  rules.push_back("drop");
  items.chain("services", std::move(rules));
  items.hook("prerouting", "type nat hook prerouting priority -110", {"jump services"});
  items.hook("output", "type nat hook output priority -110", {"jump services"});
  items.hook(
      "postrouting", "type nat hook postrouting priority 100",
      {fmt::format("meta mark & {0} != 0 meta mark set meta mark ^ {0} masquerade fully-random",
                   masquerade_bit),
       "ct status dnat ip saddr . ip daddr @hairpins masquerade fully-random",
       // With VXLAN, the network between the nodes never sees the address of a pod.
       "ip saddr " + pods + (node.vxlan ? "" : " ip daddr != @nodes") + " goto leave-cluster"});
  // While no socket of the name server is open, its clients must ask again instead of failing. A
  // reset with the sequence number 0 refuses a connection.
  const std::string from_dns = "ip saddr " + print_ipv4(node.dns_ip);
  items.hook("dns-refusals", "type filter hook output priority 0",
             {from_dns + " icmp type destination-unreachable icmp code port-unreachable drop",
              from_dns + " tcp sport 53 tcp flags rst tcp sequence 0 drop"});
  return items;
}

// Only nodes talk to peer ports. A node stops its own pods, because others may see its address.
Items filter_items(const LocalNode& node) {
  Items items;
  items.set("peer-ports", "type ipv4_addr . inet_proto . inet_service");
  items.chain("forward-syn",
              // A pod does not know that the tunnel or the path has a smaller MTU than its link.
              {"tcp option maxseg size set rt mtu",
               fmt::format("{} @peer-ports goto only-nodes", destination)});
  items.hook(
      "forward", "type filter hook forward priority 0",
      {"tcp flags syn goto forward-syn",
       // Such a segment would leave untranslated, with the address of the pod.
       "ct state invalid meta l4proto tcp ip saddr " + node.pod_range.to_string() + " drop"});
  // The plugin for host ports sets route_localnet, which exposes 127.0.0.1 (CVE-2020-8558).
  std::vector<std::string> input{
      "ip daddr 127.0.0.0/8 iif != lo ct state != { established, related } ct status & dnat == 0 "
      "drop"};
  if (node.peer_port != 0)
    input.push_back(fmt::format("tcp dport {} tcp flags syn goto only-nodes", node.peer_port));
  items.hook("input", "type filter hook input priority 0", std::move(input));
  return items;
}

// VXLAN has no authentication. Whoever can send to its port can pose as any pod.
Items vxlan_items(const LocalNode& node) {
  const std::string tunnel = fmt::format("udp dport {} ", vxlan_port);
  Items items;
  items.hook(
      "vxlan-input", "type filter hook input priority 0",
      {tunnel + "ip saddr != @nodes drop", tunnel + "ip daddr != " + print_ipv4(node.ip) + " drop",
       tunnel + R"(iifname "vh*" drop)", tunnel + R"(iifname "veth*" drop)",
       tunnel + fmt::format(R"(iifname "{}" drop)", vxlan_device),
       // A pod can reach the port through a Service, masqueraded as its node.
       tunnel + "ct status dnat drop"});
  // Untracked packets are not translated, so a hostPort cannot divert the tunnel to a pod.
  items.hook("vxlan-untracked", "type filter hook prerouting priority -300",
             {tunnel + "ip saddr @nodes ip daddr " + print_ipv4(node.ip) + " notrack"});
  // Each flow in the tunnel would otherwise take a second entry in the table of connections.
  items.hook("vxlan-untracked-output", "type filter hook output priority -300",
             {tunnel + "ip daddr @nodes notrack"});
  items.hook("vxlan-forward", "type filter hook forward priority 0",
             {tunnel + "ip daddr @nodes drop"});
  return items;
}

class FrontendItems {
 public:
  FrontendItems(const Frontend& frontend, Items& items)
      : frontend_(frontend),
        items_(items),
        key_(fmt::format("{} . {} . {}", print_ipv4(frontend.address.ip), frontend.protocol,
                         frontend.address.port)) {}

  void add(const LocalNode& node) {
    route(cluster_scope, frontend_.backends);
    if (frontend_.local_backends)
      route(local_scope, *frontend_.local_backends);
    else if (frontend_.address.ip == node.ip || frontend_.origin == Frontend::load_balancer)
      items_.element("local-services", key_, "continue");  // keeps external IPs from this place
    if (frontend_.allowed_sources)
      add_firewall();
    else if (frontend_.origin == Frontend::load_balancer)
      items_.element("firewalls", key_, "continue");
    else if (frontend_.origin == Frontend::external)  // a node may have more than one address
      items_.element("firewalls", key_, "jump external-ip");
    for (const auto& backend : frontend_.serving)
      if (contains(node.pod_range, backend.ip))
        items_.element("hairpins", fmt::format("{0} . {0}", print_ipv4(backend.ip)));
  }

 private:
  std::string name_of(const Address& address) const {
    return fmt::format("{}-{}-{}", print_ipv4(address.ip), frontend_.protocol, address.port);
  }
  static std::vector<std::string> first_rules(std::string_view scope) {
    if (scope == local_scope) return {};
    return {"jump mark-remote"};
  }

  void route(std::string_view scope, const std::vector<Address>& backends) {
    // If only other nodes have endpoints, a retransmission may reach one of them.
    std::string verdict = frontend_.serving.empty() ? "goto refuse" : "drop";
    if (!backends.empty()) verdict = pick_at_random(scope, backends);
    if (!backends.empty() && frontend_.affinity_s > 0) verdict = stick(scope, backends, verdict);
    items_.element(fmt::format("{}-services", scope), key_, verdict);
  }

  // All frontends with the same number of backends share one chain and one map.
  //
  // nft 1.0.2 refuses numgen in a concatenation, so the number passes through the priority of the
  // connection's first packet. Unlike a mark, the priority does not affect routes.
  std::string pick_at_random(std::string_view scope, const std::vector<Address>& backends) {
    const auto chain = fmt::format("{}-pick-{}", scope, backends.size());
    const auto map = fmt::format("{}-endpoints-{}", scope, backends.size());
    items_.map(map,
               "type ipv4_addr . inet_proto . inet_service . classid : ipv4_addr . inet_service");
    auto rules = first_rules(scope);
    rules.push_back(fmt::format("meta priority set numgen random mod {}", backends.size()));
    rules.push_back(fmt::format("dnat ip to {} . meta priority map @{}", destination, map));
    rules.push_back("drop");
    items_.chain(chain, std::move(rules));
    for (size_t i = 0; i < backends.size(); ++i)
      items_.element(map, fmt::format("{} . {}", key_, i),
                     fmt::format("{} . {}", print_ipv4(backends[i].ip), backends[i].port));
    return "goto " + chain;
  }

  // The kernel records the clients of each backend in a set. `when_full` serves clients that do
  // not fit into it. The time to load a table grows with the square of its sets, so all ports of a
  // Service share these sets, and also that of the firewall.
  std::string stick(std::string_view scope, const std::vector<Address>& backends,
                    const std::string& when_full) {
    auto rules = first_rules(scope);
    std::vector<std::string> for_new_clients;
    size_t left = backends.size();
    for (const auto& backend : backends) {
      const auto set = fmt::format("clients-{}-{}", print_ipv4(frontend_.cluster_address.ip),
                                   print_ipv4(backend.ip));
      items_.set(set, "type ipv4_addr; flags dynamic,timeout");
      const auto send = fmt::format(
          "update @{} {{ ip saddr timeout {}s }} meta l4proto {} dnat to {}:{}", set,
          frontend_.affinity_s, frontend_.protocol, print_ipv4(backend.ip), backend.port);
      rules.push_back("ip saddr @" + set + " " + send);
      for_new_clients.push_back(fmt::format("numgen random mod {} 0 {}", left--, send));
    }
    rules.insert(rules.end(), for_new_clients.begin(), for_new_clients.end());
    rules.push_back(when_full);
    const auto chain = fmt::format("{}-affinity-{}", scope, name_of(frontend_.address));
    items_.chain(chain, std::move(rules));
    return "goto " + chain;
  }

  void add_firewall() {
    std::vector<std::string> rules;
    AddressSet sources;
    for (const auto& range : *frontend_.allowed_sources) sources.add(range);
    if (!sources.empty()) rules.push_back("ip saddr " + sources.render() + " return");
    rules.push_back("drop");
    const auto chain = "firewall-" + print_ipv4(frontend_.cluster_address.ip);
    items_.chain(chain, std::move(rules));
    items_.element("firewalls", key_, "jump " + chain);
  }

  const Frontend& frontend_;
  Items& items_;
  const std::string key_;
};

// These ports are few, and the load balancer of shoal does not use them.
bool needs_health_port(const core::Service& service) {
  return service.spec.healthCheckNodePort != 0 && !service.status.loadBalancer.ingress.empty() &&
         service.spec.loadBalancerClass != "shoal.dev/load-balancer";
}

HealthCheck health_check_of(const IndexedService& entry, const LocalNode& node) {
  std::set<uint32_t> ready;
  for (const auto& [key, slice] : entry.slices)
    for (const auto& endpoint : slice.endpoints)
      if (!slice.headless && endpoint.ready && endpoint.node == node.name)
        ready.insert(endpoint.ip);
  return {static_cast<uint16_t>(entry.service->spec.healthCheckNodePort), ready.size()};
}

}  // namespace

ServiceRules::ServiceRules(LocalNode node) : node_(std::move(node)) {
  table_.put("fixed", fixed_items(node_));
  table_.put("filters", filter_items(node_));
  if (node_.vxlan) table_.put("vxlan", vxlan_items(node_));
  set_ranges({});
}

void ServiceRules::set_ranges(const ClusterRanges& ranges) {
  ranges_ = ranges;
  ranges_changed_ = true;
  Items items;
  std::string pods = node_.pod_range.to_string();
  for (const auto& node : ranges.nodes) {
    // A witness has no pods. It must not use the tunnel, in which it could pose as any pod.
    if (node.pods) items.element("nodes", print_ipv4(node.ip));
    items.element("peer-ports", fmt::format("{} . tcp . {}", print_ipv4(node.ip), node.peer_port));
    if (node.nat_ip != 0)
      items.element("peer-ports",
                    fmt::format("{} . tcp . {}", print_ipv4(node.nat_ip), node.peer_port));
    if (node.pods && node.pods != node_.pod_range) pods += ", " + node.pods->to_string();
  }
  items.chain("leave-cluster", {"ip daddr != { " + pods + " } masquerade fully-random"});
  items.chain("only-nodes", {"ip saddr { " + pods + " } drop", "ct status dnat drop"});
  std::vector<std::string> unassigned;
  for (const auto& range : ranges.services)
    unassigned.push_back("ip daddr " + range.to_string() + " goto refuse");
  items.chain("unassigned", std::move(unassigned));
  table_.put("ranges", std::move(items));
}

void ServiceRules::set_api_address(std::optional<uint32_t> address) {
  ranges_changed_ |= api_address_ != address;
  api_address_ = address;
}

void ServiceRules::set_external_addresses(const std::set<uint32_t>& of_nodes) {
  if (external_addresses_ == of_nodes) return;
  external_addresses_ = of_nodes;
  ranges_changed_ = true;
}

void ServiceRules::set_open_ports(const OpenPorts& open) {
  open_changed_ |= open_ != open;
  open_ = open;
}

controllers::PortSet ServiceRules::wanted_ports() const {
  controllers::PortSet all;
  for (const auto& [id, ports] : wanted_ports_) all.insert(ports.begin(), ports.end());
  return all;
}

// Any user who may write a Service chooses its external IPs. The address of a load balancer comes
// from a controller, which may use the addresses of nodes.
std::optional<uint32_t> ServiceRules::drop_protected(const std::string& id,
                                                     std::vector<Frontend>& frontends) const {
  const auto& assigned = assigned_->by_service;
  const auto is_protected = [&](uint32_t ip, Frontend::Origin origin) {
    const bool is_own = assigned.contains(id) && assigned.at(id) == ip;
    if (!is_own && std::ranges::any_of(assigned, [&](auto& each) { return each.second == ip; }))
      return true;
    if (origin == Frontend::external && external_addresses_.contains(ip)) return true;
    const auto owns = [&](const ClusterRanges::Node& node) {
      return (node.pods && contains(*node.pods, ip)) ||
             ((node.ip == ip || node.nat_ip == ip) && origin == Frontend::external);
    };
    return ip == node_.dns_ip || ip == api_address_ || owns({node_.ip, node_.pod_range}) ||
           std::ranges::any_of(ranges_.nodes, owns) ||
           std::ranges::any_of(ranges_.services, [&](auto& range) { return contains(range, ip); });
  };
  std::optional<uint32_t> dropped;
  std::map<std::pair<uint32_t, Frontend::Origin>, bool> known;  // each port repeats the addresses
  std::erase_if(frontends, [&](const Frontend& frontend) {
    if (frontend.origin == Frontend::allocated) return false;
    const auto [at, first] = known.try_emplace({frontend.address.ip, frontend.origin});
    if (first) at->second = is_protected(frontend.address.ip, frontend.origin);
    if (at->second) dropped = frontend.address.ip;
    return at->second;
  });
  return dropped;
}

std::vector<ServiceProblem> ServiceRules::update(const objects::View& view,
                                                 const store::WatchWindow& window) {
  std::vector<ServiceProblem> problems;
  auto changed = index_.update(view, window);
  const auto assigned = view.derived<controllers::LoadBalancerAddresses>();
  ranges_changed_ |= assigned_ != assigned;
  assigned_ = assigned;
  if (ranges_changed_) {
    ranges_changed_ = false;
    changed.merge(with_chosen_addresses_);
  }
  if (open_changed_)
    for (const auto& [id, ports] : wanted_ports_) changed.insert(id);
  open_changed_ = false;
  for (const auto& id : changed) {
    const WorkMark mark = index_.mark(id);
    const auto* entry = index_.find(id);
    auto frontends = entry ? frontends_of(*entry, node_, open_) : std::vector<Frontend>();
    note_wanted_ports(id, entry);
    if (entry && is_too_large(*entry))
      problems.push_back(
          {entry->service, "LimitExceeded",
           "Nodes omit endpoints of the Service, because it has too many combinations of "
           "ports, addresses and endpoints. Split it into several Services"});
    with_chosen_addresses_.erase(id);
    if (std::ranges::any_of(frontends, [](auto& f) { return f.origin != Frontend::allocated; }))
      with_chosen_addresses_.insert(id);
    if (const auto ip = drop_protected(id, frontends))
      problems.push_back(
          {entry->service, "AddressProtected",
           "The Service gets no traffic at " + print_ipv4(*ip) +
               ", because that address belongs to the API, nodes, pods, Services or Gateways of "
               "the cluster. Use another address, a node port or a load balancer"});
    Items items[Frontend::origins];
    for (const auto& frontend : frontends)
      FrontendItems(frontend, items[frontend.origin]).add(node_);
    for (int origin = 0; origin < Frontend::origins; ++origin)
      table_.put(fmt::format("{} {}", origin, id), std::move(items[origin]));
    note_udp(id, frontends);
    health_checks_.erase(id);
    if (!frontends.empty() && needs_health_port(*entry->service))
      health_checks_[id] = health_check_of(*entry, node_);
  }
  return problems;
}

void ServiceRules::note_wanted_ports(const std::string& id, const IndexedService* entry) {
  wanted_ports_.erase(id);
  if (!entry) return;
  if (auto ports = controllers::wanted_ports(*entry->service); !ports.empty())
    wanted_ports_[id] = std::move(ports);
}

void ServiceRules::note_udp(const std::string& id, const std::vector<Frontend>& frontends) {
  UdpFrontends now;
  for (const auto& frontend : frontends)
    if (frontend.protocol == "udp") now[{frontend.address, frontend.origin}] = frontend.serving;
  const UdpFrontends before = std::exchange(udp_[id], now);
  if (now.empty()) udp_.erase(id);
  if (before == now) return;
  for (const auto& [key, serving] : before) {
    changed_udp_.insert(key.first);
    udp_users_.erase({key.first, key.second, id});
  }
  for (const auto& [key, serving] : now) {
    changed_udp_.insert(key.first);
    udp_users_.emplace(key.first, key.second, id);
  }
}

// If several Services have one frontend, only the flows of the one that gets its traffic stay.
UdpTargets ServiceRules::changed_udp() const {
  UdpTargets targets;
  for (const Address& address : changed_udp_) {
    auto& serving = targets[address];
    const auto first = udp_users_.lower_bound({address, Frontend::allocated, ""});
    if (first == udp_users_.end()) continue;
    if (const auto& [found, origin, id] = *first; found == address)
      serving = udp_.at(id).at({address, origin});
  }
  return targets;
}

}  // namespace shoal::network
