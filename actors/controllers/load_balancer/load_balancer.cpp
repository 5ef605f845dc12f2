#include "actors/controllers/load_balancer/load_balancer.hpp"

#include <algorithm>
#include <set>

#include "actors/api/writes/api_settings/api_settings.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using networking::IPAddress;
using objects::View;

constexpr const char* manager_label = "ipaddress.kubernetes.io/managed-by";
constexpr const char* manager = "load-balancer.shoal.dev";
constexpr const char* users_annotation = "shoal.dev/services";
constexpr size_t address_users_max = 64;

// Returns null if this controller has not created the object.
const networking::ParentReference* holder_of(const IPAddress& address) {
  const auto* label = address.metadata.labels.get(manager_label);
  return label && *label == manager && address.spec.parentRef ? &*address.spec.parentRef : nullptr;
}

// Returns the names of the Services that have the address. All are in the namespace of the holder.
// The holder cannot be changed, so it may have left.
std::vector<std::string> users_of(const IPAddress& address) {
  const auto* holder = holder_of(address);
  if (!holder) return {};
  const auto* listed = address.metadata.annotations.get(users_annotation);
  if (!listed) return {holder->name};
  const auto names = split_at(*listed, ',');
  return {names.begin(), names.end()};
}

objects::Operation set_users(IPAddress address, const std::vector<std::string>& users) {
  if (users.empty()) return objects::remove_unchanged(View::kind_of<IPAddress>(), address.metadata);
  std::string listed;
  for (const auto& name : users) listed += (listed.empty() ? "" : ",") + name;
  address.metadata.annotations[users_annotation] = listed;
  return objects::update_of(std::move(address));
}

// Whether the Service can share the address with all Services that had it earlier.
bool fits_address(const View& view, const core::Service& service, const IPAddress& address) {
  const auto* holder = holder_of(address);
  if (!holder || holder->resource != "services" ||
      holder->namespace_ != service.metadata.namespace_)
    return false;
  const auto users = users_of(address);
  bool has_partner = false;
  for (const auto& name : users) {
    if (name == service.metadata.name) return true;
    const auto other = view.get<core::Service>(holder->namespace_, name);
    if (!other || !needs_address(*other)) continue;  // it is about to leave
    if (!can_share_address(service, *other)) return false;
    has_partner = true;
  }
  return has_partner && users.size() < address_users_max;
}

// Returns the addresses of other Services that this one could share.
std::vector<uint32_t> sharable_addresses(const View& view, const core::Service& service) {
  std::vector<uint32_t> found;
  if (sharing_key(service).empty()) return found;
  const auto all = view.derived<LoadBalancerAddresses>();
  const std::string prefix = service.metadata.namespace_ + "/";
  std::set<uint32_t> tried;
  for (auto at = all->by_service.lower_bound(prefix);
       at != all->by_service.end() && at->first.starts_with(prefix); ++at) {
    if (!tried.insert(at->second).second) continue;
    const auto address = view.get<IPAddress>("", print_ipv4(at->second));
    if (address && fits_address(view, service, *address)) found.push_back(at->second);
  }
  return found;
}

Result<std::string> choose_address(const View& view, const core::Service& service,
                                   const std::string& assigned) {
  const auto config = view.get<core::ConfigMap>("kube-system", api::pool_config_name);
  if (!api::has_pool(config) || !needs_address(service)) return std::string();
  SHOAL_ASSIGN(auto pool, api::read_pool(*config));
  std::erase(pool, api::api_settings_of(view).address);
  SHOAL_ASSIGN(const auto asked, api::requested_address(service));
  if (!asked.empty())
    std::erase_if(pool, [only = parse_ipv4(asked)](uint32_t ip) { return ip != only; });
  if (std::count(pool.begin(), pool.end(), parse_ipv4(assigned))) return assigned;
  for (const uint32_t ip : sharable_addresses(view, service))
    if (std::ranges::count(pool, ip) > 0) return print_ipv4(ip);
  std::set<std::string> of_nodes;
  for (const auto& node : view.list<core::Node>(""))
    for (const auto& each : node->status.addresses) of_nodes.insert(each.address);
  // Concurrent Services rarely collide, and a recreated Service usually gets the same address.
  // Those with the same key do collide, and the loser then shares the address of the winner.
  const std::string key = sharing_key(service);
  const auto hash =
      sha256(service.metadata.namespace_ + "/" + (key.empty() ? service.metadata.name : key));
  for (size_t i = 0; i < pool.size(); ++i) {
    const auto ip = print_ipv4(pool[(hash[0] * 256 + hash[1] + i) % pool.size()]);
    if (!of_nodes.contains(ip) && !view.get<IPAddress>("", ip)) return ip;
  }
  if (asked.empty()) return Status(Code::conflict, "All addresses for load balancers are in use");
  if (pool.empty()) return Status(Code::conflict, "The requested address is not in the pool");
  return Status(Code::conflict,
                "The requested address is in use. Services can share an address only in one "
                "namespace, with the same sharing key and different ports. With "
                "externalTrafficPolicy Local, all need that policy and the same selector");
}

IPAddress assignment(const std::string& ip, const meta::ObjectMeta& service) {
  IPAddress address;
  address.metadata.name = ip;
  address.metadata.labels[manager_label] = manager;
  address.spec.parentRef.emplace() = {"", "services", service.namespace_, service.name};
  return address;
}

void enqueue_all(const View& view, std::vector<ObjectName>& out) {
  for (const auto& each : view.list<core::Service>(""))
    if (needs_address(*each))
      out.push_back(
          {&View::kind_of<core::Service>(), each->metadata.namespace_, each->metadata.name});
}

// A change of one Service can let others share its address, or make them leave it.
void enqueue_sharing(const ObjectChange& seen, const View& view, std::vector<ObjectName>& out) {
  std::set<std::string> keys;
  for (const auto& side : {seen.before, seen.after})
    if (side) keys.insert(sharing_key(side->as<core::Service>()));
  keys.erase("");
  if (keys.empty()) return;
  for (const auto& each : view.list<core::Service>(seen.metadata().namespace_))
    if (keys.contains(sharing_key(*each)))
      out.push_back({seen.kind, each->metadata.namespace_, each->metadata.name});
}

// Moves the Service from its address to `wanted`. Either may be missing.
void plan_move(const LoadBalancerController::Observed& observed, const std::string& wanted,
               objects::Unit& unit) {
  if (observed.assigned) {
    auto users = users_of(*observed.assigned);
    std::erase(users, observed.name);
    unit.operations.push_back(set_users(*observed.assigned, users));
  }
  if (wanted.empty()) return;
  if (observed.shared) {
    auto users = users_of(*observed.shared);
    users.push_back(observed.name);
    unit.operations.push_back(set_users(*observed.shared, users));
  } else {
    unit.operations.push_back(objects::create_of(assignment(wanted, observed.service->metadata)));
  }
  unit.reports.push_back({false, "AddressAssigned", "Assigned the address " + wanted});
}

objects::Plan plan_from_pool(const LoadBalancerController::Observed& observed) {
  const auto& service = observed.service;
  const auto& assigned = observed.assigned;
  objects::Plan plan;
  if (!observed.wanted.ok())
    plan.reports = {{true, "AllocationFailed", observed.wanted.status().message()}};
  const std::string wanted = observed.wanted.ok() ? *observed.wanted : "";
  // Otherwise, another controller may own the status.
  const bool has_address =
      observed.must_leave || (observed.wanted.ok() && (assigned || !wanted.empty()));
  if (!has_address && observed.shows_lost_address) {
    auto next = *service;
    next.status.loadBalancer.ingress.clear();
    plan.units.push_back({.why = "remove the address of another Service"});
    plan.units.back().operations.push_back(objects::update_status_of(std::move(next)));
  }
  if (!has_address) return plan;
  if (!wanted.empty() && asks_to_share_across_namespaces(*service))
    plan.reports = {{true, "SharingLimited", "Services share an address only in one namespace"}};
  objects::Unit unit{.why = wanted.empty() ? "release the address" : "assign " + wanted};
  if (!assigned || assigned->metadata.name != wanted) plan_move(observed, wanted, unit);
  if (service) {
    auto next = *service;
    next.status.loadBalancer.ingress.clear();
    if (!wanted.empty()) next.status.loadBalancer.ingress.push_back({wanted, "", "VIP"});
    if (next.status != service->status)
      unit.operations.push_back(objects::update_status_of(std::move(next)));
  }
  if (!unit.operations.empty()) plan.units.push_back(std::move(unit));
  return plan;
}

}  // namespace

bool is_load_balancer_address(const IPAddress& address) {
  return holder_of(address) != nullptr;
}

LoadBalancerAddresses LoadBalancerAddresses::derive(const View& view) {
  LoadBalancerAddresses all;
  for (const auto& address : view.list<IPAddress>(""))
    if (const auto* holder = holder_of(*address))
      if (const auto ip = parse_ipv4(address->metadata.name))
        for (const auto& name : users_of(*address))
          all.by_service.emplace(holder->namespace_ + "/" + name, *ip);
  return all;
}

std::vector<const schema::Kind*> LoadBalancerController::primaries() {
  return {&View::kind_of<core::Service>(), &View::kind_of<IPAddress>()};
}

LoadBalancerController::Observed LoadBalancerController::observe(const View& view,
                                                                 const ObjectName& object) {
  Observed observed;
  // The Service of an address may have been deleted while no controller was running.
  if (object.kind.get() == &View::kind_of<IPAddress>()) {
    const auto address = view.get<IPAddress>("", object.name);
    if (!address) return observed;
    for (const auto& name : users_of(*address)) {
      if (view.get<core::Service>(holder_of(*address)->namespace_, name)) continue;
      observed.assigned = address;
      observed.name = name;
    }
    return observed;
  }
  observed.name = object.name;
  const auto all = view.derived<LoadBalancerAddresses>();
  const auto found = all->by_service.find(object.path());
  const auto ip = found == all->by_service.end() ? "" : print_ipv4(found->second);
  if (!ip.empty()) observed.assigned = view.get<IPAddress>("", ip);
  observed.service = view.get<core::Service>(object.namespace_, object.name);
  if (!observed.service) return observed;
  observed.must_leave =
      observed.assigned && !fits_address(view, *observed.service, *observed.assigned);
  observed.wanted = choose_address(view, *observed.service, observed.must_leave ? "" : ip);
  if (observed.wanted.ok() && !observed.wanted->empty())
    observed.shared = view.get<IPAddress>("", *observed.wanted);
  for (const auto& shown : observed.service->status.loadBalancer.ingress)
    if (const auto address = view.get<IPAddress>("", shown.ip))
      observed.shows_lost_address |= shown.ip != ip && is_load_balancer_address(*address);
  const auto config = view.get<core::ConfigMap>("kube-system", api::pool_config_name);
  // A Service stays at the nodes until a new pool has an address for it.
  if (!api::has_pool(config) || !granted_ports(*observed.service).empty())
    observed.at_nodes = observe_at_nodes(view, *observed.service, config && !api::has_pool(config));
  return observed;
}

objects::Plan LoadBalancerController::reconcile(const Observed& observed, const Inputs& inputs) {
  objects::Plan plan = plan_from_pool(observed);
  if (observed.service && plan.units.empty())
    plan_at_nodes(*observed.service, observed.at_nodes, inputs.now, plan);
  return plan;
}

std::vector<Watch> LoadBalancerController::watches() {
  std::vector<Watch> all{
      watch<core::ConfigMap>([](const ObjectChange& seen, const View& view, auto& out) {
        const auto& metadata = seen.metadata();
        if (metadata.namespace_ == "kube-system" &&
            (metadata.name == api::pool_config_name || metadata.name == api::api_settings_name))
          enqueue_all(view, out);
      }),
      watch<IPAddress>([](const ObjectChange& seen, const View& view, auto& out) {
        // A Service that leaves a shared address may make room for another one.
        if (!seen.after || (seen.before && seen.metadata().annotations.contains(users_annotation)))
          enqueue_all(view, out);
      }),
      watch<core::Service>(enqueue_sharing)};
  std::ranges::copy(watches_at_nodes(), std::back_inserter(all));
  return all;
}

}  // namespace shoal::controllers
