#include "actors/controllers/load_balancer/load_balancer.hpp"

#include <algorithm>
#include <set>
#include <sstream>

#include "actors/writes/api_settings/api_settings.hpp"
#include "schema/base/ipv4.hpp"
#include "schema/base/sha256.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "storage/objects/operation.hpp"

namespace shoal::controllers {
namespace {

using networking::IPAddress;
using objects::View;

constexpr const char* config_name = "shoal-load-balancers";
constexpr const char* own_class = "shoal.dev/load-balancer";
constexpr const char* manager_label = "ipaddress.kubernetes.io/managed-by";
constexpr const char* manager = "load-balancer.shoal.dev";
constexpr size_t pool_size_max = 65536;

// Returns null if this controller has not created the object.
const networking::ParentReference* holder_of(const IPAddress& address) {
  const auto* label = address.metadata.labels.get(manager_label);
  return label && *label == manager && address.spec.parentRef ? &*address.spec.parentRef : nullptr;
}

bool needs_address(const core::Service& service) {
  return service.spec.type == "LoadBalancer" &&
         service.spec.loadBalancerClass.value_or(own_class) == own_class;
}

Result<std::vector<uint32_t>> read_pool(const core::ConfigMap& config) {
  const auto wrong = [](const std::string& why) {
    return Status(Code::invalid,
                  "The key addresses of the ConfigMap kube-system/" + (config_name + (" " + why)));
  };
  const auto* given = config.data.get("addresses");
  std::string text = given ? *given : "";
  std::ranges::replace(text, ',', ' ');
  std::istringstream words(text);
  std::vector<uint32_t> pool;
  for (std::string word; words >> word;) {
    const size_t dash = word.find('-');
    const auto first = parse_ipv4(word.substr(0, dash));
    const auto last = dash == word.npos ? first : parse_ipv4(word.substr(dash + 1));
    if (!first || !last || *last < *first)
      return wrong("must list addresses or ranges such as 192.0.2.10-192.0.2.20");
    if (pool.size() + (*last - *first) >= pool_size_max)
      return wrong("has more than " + std::to_string(pool_size_max) + " addresses");
    for (uint64_t ip = *first; ip <= *last; ++ip) pool.push_back(uint32_t(ip));
  }
  if (pool.empty()) return wrong("is missing or empty");
  return pool;
}

Result<std::string> choose_address(const View& view, const core::Service& service,
                                   const std::string& assigned) {
  const auto config = view.get<core::ConfigMap>("kube-system", config_name);
  if (!config || !needs_address(service)) return std::string();
  SHOAL_ASSIGN(auto pool, read_pool(*config));
  std::erase(pool, api::api_settings_of(view).address);
  const auto& asked = service.spec.loadBalancerIP;
  if (!asked.empty())
    std::erase_if(pool, [only = parse_ipv4(asked)](uint32_t ip) { return ip != only; });
  if (std::count(pool.begin(), pool.end(), parse_ipv4(assigned))) return assigned;
  std::set<std::string> of_nodes;
  for (const auto& node : view.list<core::Node>(""))
    for (const auto& each : node->status.addresses) of_nodes.insert(each.address);
  // Concurrent Services rarely collide, and a recreated Service usually gets the same address.
  const auto hash = sha256(service.metadata.namespace_ + "/" + service.metadata.name);
  for (size_t i = 0; i < pool.size(); ++i) {
    const auto ip = print_ipv4(pool[(hash[0] * 256 + hash[1] + i) % pool.size()]);
    if (!of_nodes.contains(ip) && !view.get<IPAddress>("", ip)) return ip;
  }
  return Status(Code::conflict, asked.empty() ? "All addresses for load balancers are in use"
                                              : "spec.loadBalancerIP is in use or not in the pool");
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

}  // namespace

bool is_load_balancer_address(const IPAddress& address) {
  return holder_of(address) != nullptr;
}

LoadBalancerAddresses LoadBalancerAddresses::derive(const View& view) {
  LoadBalancerAddresses all;
  for (const auto& address : view.list<IPAddress>(""))
    if (const auto* holder = holder_of(*address))
      if (const auto ip = parse_ipv4(address->metadata.name))
        all.by_service.emplace(holder->namespace_ + "/" + holder->name, *ip);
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
    const auto* holder = address ? holder_of(*address) : nullptr;
    if (holder && !view.get<core::Service>(holder->namespace_, holder->name))
      observed.assigned = address;
    return observed;
  }
  const auto all = view.derived<LoadBalancerAddresses>();
  const auto found = all->by_service.find(object.path());
  const auto ip = found == all->by_service.end() ? "" : print_ipv4(found->second);
  if (!ip.empty()) observed.assigned = view.get<IPAddress>("", ip);
  observed.service = view.get<core::Service>(object.namespace_, object.name);
  if (!observed.service) return observed;
  observed.wanted = choose_address(view, *observed.service, ip);
  for (const auto& shown : observed.service->status.loadBalancer.ingress)
    if (const auto address = view.get<IPAddress>("", shown.ip))
      observed.shows_lost_address |= shown.ip != ip && is_load_balancer_address(*address);
  return observed;
}

objects::Plan LoadBalancerController::reconcile(const Observed& observed, const Inputs&) {
  const auto& [service, assigned, wanted, shows_lost_address] = observed;
  // Otherwise, another controller may own the status.
  const bool has_address = wanted.ok() && (assigned || !wanted->empty());
  objects::Plan plan;
  if (!wanted.ok()) plan.reports = {{true, "AllocationFailed", wanted.status().message()}};
  if (!has_address && shows_lost_address) {
    auto next = *service;
    next.status.loadBalancer.ingress.clear();
    plan.units.push_back({.why = "remove the address of another Service"});
    plan.units.back().operations.push_back(objects::update_status_of(std::move(next)));
  }
  if (!has_address) return plan;
  objects::Unit unit{.why = wanted->empty() ? "release the address" : "assign " + *wanted};
  if (!assigned || assigned->metadata.name != *wanted) {
    if (assigned) unit.operations.push_back(objects::remove_of(*assigned));
    if (!wanted->empty()) {
      unit.operations.push_back(objects::create_of(assignment(*wanted, service->metadata)));
      unit.reports.push_back({false, "AddressAssigned", "Assigned the address " + *wanted});
    }
  }
  if (service) {
    auto next = *service;
    next.status.loadBalancer.ingress.clear();
    if (!wanted->empty()) next.status.loadBalancer.ingress.push_back({*wanted, "", "VIP"});
    if (next.status != service->status)
      unit.operations.push_back(objects::update_status_of(std::move(next)));
  }
  if (!unit.operations.empty()) plan.units.push_back(std::move(unit));
  return plan;
}

std::vector<Watch> LoadBalancerController::watches() {
  return {watch<core::ConfigMap>([](const ObjectChange& seen, const View& view, auto& out) {
            const auto& metadata = seen.metadata();
            if (metadata.namespace_ == "kube-system" &&
                (metadata.name == config_name || metadata.name == api::api_settings_name))
              enqueue_all(view, out);
          }),
          watch<IPAddress>([](const ObjectChange& seen, const View& view, auto& out) {
            if (!seen.after) enqueue_all(view, out);
          })};
}

}  // namespace shoal::controllers
