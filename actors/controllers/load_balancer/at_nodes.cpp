#include "actors/controllers/load_balancer/at_nodes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "actors/cluster/rules/member.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "schema/kinds/common/conditions.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using objects::View;
using Entries = std::vector<core::LoadBalancerIngress>;

constexpr const char* served_condition = "shoal.dev/ServedAtNodes";
constexpr const char* excluded_label = "node.kubernetes.io/exclude-from-external-load-balancers";
constexpr const char* slice_service_label = "kubernetes.io/service-name";
constexpr size_t published_nodes_max = 32, ports_at_nodes_max = 100;

// Another controller may replace the entries, and leave the condition.
bool has_own_entries(const core::Service& service) {
  return find_condition(service.status, served_condition) &&
         std::ranges::all_of(service.status.loadBalancer.ingress, [](const auto& entry) {
           return entry.ipMode == "Proxy" && !entry.ports.empty();
         });
}

std::optional<BalancingNode> balancing_node(const core::Node& node) {
  if (!node.metadata.annotations.contains(cluster::used_ports_annotation) ||
      node.metadata.labels.contains(excluded_label) ||
      condition_status(node.status, "Ready") != "True")
    return std::nullopt;
  return BalancingNode{node.metadata.name, cluster::addresses_of(node), used_ports(node)};
}

struct BalancingNodes {
  static constexpr std::string_view sources[] = {"/nodes/", cluster::members_prefix};
  static BalancingNodes derive(const View& view) {
    BalancingNodes found;
    const auto members = cluster::members_of(view.snapshot());
    for (const auto& node : view.list<core::Node>("")) {
      const auto balancing = balancing_node(*node);
      const auto member = members.find(node->metadata.name);
      if (!balancing || (member != members.end() && member->second.behind_nat)) continue;
      found.all.push_back(*balancing);
      // A simulated Node belongs to the member that hosts it.
      const auto is_worker = [&](const auto& each) {
        return each.second.worker && cluster::represents(each.second, balancing->name);
      };
      if (std::ranges::none_of(members, is_worker)) found.replicas.push_back(*balancing);
    }
    return found;
  }
  std::vector<BalancingNode> all, replicas;
};

// If two Services get a port at the same moment, the lower name keeps it, as in the rules of nodes.
struct PortHolders {
  static constexpr std::string_view sources[] = {"/services/"};
  static PortHolders derive(const View& view) {
    PortHolders found;
    for (const auto& service : view.list<core::Service>(""))
      for (const auto& port : granted_ports(*service))
        found.by_port.emplace(port, service->metadata.namespace_ + "/" + service->metadata.name);
    return found;
  }
  std::map<std::string, std::string> by_port;
};

std::set<std::string> nodes_with_endpoints(const View& view, const core::Service& service) {
  std::set<std::string> names;
  for (const auto& slice : view.list<discovery::EndpointSlice>(service.metadata.namespace_)) {
    const auto* owner = slice->metadata.labels.get(slice_service_label);
    if (!owner || *owner != service.metadata.name) continue;
    for (const auto& endpoint : slice->endpoints)
      if (endpoint.nodeName && endpoint.conditions.ready.value_or(true))
        names.insert(*endpoint.nodeName);
  }
  return names;
}

Status refusal(const std::string& why) {
  return {Code::conflict, why +
                              ". Use another port, or give load balancers addresses of their own "
                              "with the ConfigMap kube-system/shoal-load-balancers"};
}

Status check_port(const core::ServicePort& port, const AtNodes& observed) {
  const std::string name = port_text(port.port, port.protocol);
  if (const char* user = api::reserved_for(port))
    return refusal(fmt::format("The nodes reserve port {} for {}", name, user));
  if (const auto holder = observed.taken.find(name); holder != observed.taken.end())
    return refusal(fmt::format("The Service {} has port {} of the nodes", holder->second, name));
  return {};
}

Status check_service(const core::Service& service) {
  if (api::needs_own_address(service))
    return {Code::conflict,
            "The Service needs an address of its own, but the cluster has no pool. Create the "
            "ConfigMap kube-system/shoal-load-balancers"};
  if (service.spec.ports.size() > ports_at_nodes_max)
    return refusal(fmt::format("The nodes open at most {} ports for it", ports_at_nodes_max));
  return {};
}

// Returns the status that serves these ports of the Service.
Result<Entries> entries_for(const core::Service& service, const PortSet& ports,
                            const AtNodes& observed) {
  SHOAL_TRY(check_service(service));
  auto nodes = observed.nodes;
  if (nodes.empty())
    return Status(Code::unavailable,
                  "No ready node can serve the Service at its own address. It needs a replica with "
                  "--manage-network, or with externalTrafficPolicy Local, such a node with a pod, "
                  "which is not behind NAT");
  core::LoadBalancerIngress entry{.ipMode = "Proxy"};
  for (const auto& port : service.spec.ports) {
    const std::string name = port_text(port.port, port.protocol), first = nodes.front().name;
    if (!ports.contains(name)) continue;
    SHOAL_TRY(check_port(port, observed));
    std::erase_if(nodes, [&](const BalancingNode& node) { return node.used.contains(name); });
    if (nodes.empty())
      return refusal(fmt::format(
          "The Ingress, shoald, a host port or another program uses port {} on {} and on each "
          "other node that could serve the Service",
          name, first));
    entry.ports.push_back({port.port, port.protocol});
  }
  std::vector<cluster::NodeAddresses> addresses;
  for (const auto& node : nodes) addresses.push_back(node.addresses);
  Entries entries;
  for (const auto& ip : cluster::addresses_to_publish(addresses)) {
    entry.ip = ip;
    if (entries.size() < published_nodes_max) entries.push_back(entry);
  }
  return entries;
}

// A Service that cannot get all its ports keeps those that it has. It also keeps them while no node
// is ready, or while the nodes of its pods need them, because a Service that waits for them would
// otherwise get its clients.
Entries entries_to_keep(const core::Service& service, AtNodes observed) {
  auto kept = entries_for(service, granted_ports(service), observed);
  if (!kept.ok()) {
    if (observed.replicas.empty()) return service.status.loadBalancer.ingress;
    observed.nodes = observed.replicas;
    kept = entries_for(service, granted_ports(service), observed);
  }
  return kept.ok() && !kept->empty() && !kept->front().ports.empty() ? *kept : Entries();
}

void enqueue_wanting(const View& view, const std::function<bool(const std::string&)>& is_affected,
                     std::vector<ObjectName>& out) {
  for (const auto& each : view.list<core::Service>(""))
    if (std::ranges::any_of(wanted_ports(*each), is_affected))
      out.push_back(
          {&View::kind_of<core::Service>(), each->metadata.namespace_, each->metadata.name});
}

void enqueue_for_ports(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  const auto ports_of = [](const objects::BoxPtr& box) {
    return box ? granted_ports(box->as<core::Service>()) : PortSet();
  };
  const PortSet before = ports_of(seen.before), after = ports_of(seen.after);
  if (before == after) return;
  enqueue_wanting(
      view, [&](const auto& port) { return before.contains(port) != after.contains(port); }, out);
}

// The labels change when a worker becomes a replica.
void enqueue_for_balancing_node(const ObjectChange& seen, const View& view,
                                std::vector<ObjectName>& out) {
  const auto node_of = [](const objects::BoxPtr& box) {
    return box ? balancing_node(box->as<core::Node>()) : std::nullopt;
  };
  const auto before = node_of(seen.before);
  if (before != node_of(seen.after) ||
      (before && !(seen.before->as<core::Node>().metadata.labels == seen.metadata().labels)))
    enqueue_wanting(view, [](const auto&) { return true; }, out);
}

void enqueue_for_slice(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  const auto& slice = seen.metadata();
  const auto* name = slice.labels.get(slice_service_label);
  if (!name) return;
  const auto service = view.get<core::Service>(slice.namespace_, *name);
  if (service && service->spec.externalTrafficPolicy == "Local")
    out.push_back({&View::kind_of<core::Service>(), slice.namespace_, *name});
}

}  // namespace

PortSet granted_ports(const core::Service& service) {
  PortSet ports;
  const auto& entries = service.status.loadBalancer.ingress;
  if (entries.empty() || !has_own_entries(service)) return ports;
  for (const auto& port : entries.front().ports) ports.insert(port_text(port.port, port.protocol));
  return ports;
}

PortSet wanted_ports(const core::Service& service) {
  PortSet ports;
  if (!needs_address(service) ||
      (!service.status.loadBalancer.ingress.empty() && !has_own_entries(service)))
    return ports;
  for (const auto& port : service.spec.ports) ports.insert(port_text(port.port, port.protocol));
  return ports;
}

// A worker is published only for a Service whose traffic it gets anyway, because it has a pod.
AtNodes observe_at_nodes(const View& view, const core::Service& service, bool has_config) {
  const PortSet ports = wanted_ports(service);
  if (ports.empty() || api::has_other_controller(view, service, has_config)) return {};
  const auto nodes = view.derived<BalancingNodes>();
  AtNodes observed{.applies = true, .nodes = nodes->replicas, .replicas = nodes->replicas};
  if (service.spec.externalTrafficPolicy == "Local") {
    const auto names = nodes_with_endpoints(view, service);
    if (!names.empty()) observed.nodes.clear();
    std::ranges::copy_if(nodes->all, std::back_inserter(observed.nodes),
                         [&](const BalancingNode& node) { return names.contains(node.name); });
  }
  const auto holders = view.derived<PortHolders>();
  const std::string id = service.metadata.namespace_ + "/" + service.metadata.name;
  for (const auto& port : ports)
    if (const auto at = holders->by_port.find(port);
        at != holders->by_port.end() && at->second != id)
      observed.taken.insert(*at);
  return observed;
}

void plan_at_nodes(const core::Service& service, const AtNodes& observed, WallTime now,
                   objects::Plan& plan) {
  const auto* before = find_condition(service.status, served_condition);
  if (!observed.applies && !before) return;
  core::Service next = service;
  auto& entries = next.status.loadBalancer.ingress;
  auto& conditions = next.status.conditions;
  objects::Unit unit{.why = observed.applies ? "serve at the nodes" : "leave the nodes"};
  if (observed.applies) {
    const auto all = entries_for(service, wanted_ports(service), observed);
    entries = all.ok() ? *all : entries_to_keep(service, observed);
    auto& condition = before ? conditions[size_t(before - service.status.conditions.data())]
                             : conditions.emplace_back();
    const char* status = all.ok() ? "True" : "False";
    if (condition.status != status)
      condition.lastTransitionTime = api::Time::from_unix_ns(to_unix_ns(now));
    condition.type = served_condition;
    condition.status = status;
    condition.reason = all.ok() ? "PortsAssigned" : "AllocationFailed";
    condition.message =
        all.ok() ? "The nodes serve the Service at their own addresses" : all.status().message();
    if (!before || !(condition == *before))
      unit.reports.push_back({!all.ok(), condition.reason, condition.message});
  } else {
    if (has_own_entries(service)) entries.clear();
    std::erase_if(conditions, [](const auto& each) { return each.type == served_condition; });
  }
  if (next.status == service.status) return;
  unit.operations.push_back(objects::update_status_of(std::move(next)));
  plan.units.push_back(std::move(unit));
}

std::vector<Watch> watches_at_nodes() {
  return {watch<core::Service>(enqueue_for_ports), watch<core::Node>(enqueue_for_balancing_node),
          watch<discovery::EndpointSlice>(enqueue_for_slice)};
}

}  // namespace shoal::controllers
