#include "actors/cluster/rules/worker_roles.hpp"

#include <fmt/format.h>

#include "schema/base/text.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/view.hpp"
#include "storage/store/object_body.hpp"

namespace shoal::cluster {
namespace {

bool is_stored_host(const store::Snapshot& state, const Member& worker) {
  const auto object = state.get(member_key(worker.name));
  if (!object) return false;
  const auto stored = decode_member(store::body_of(*object));
  return stored.ok() && stored->host == worker.host;
}

// Returns "" if a node may have this address.
std::string other_use_of(uint32_t ip, const store::Snapshot& state, const Member& worker) {
  if (ip >> 24 == 0 || ip >> 24 >= 224 || ip >> 16 == (169 << 8 | 254)) return "a reserved address";
  const auto covers = [&](const std::string& text) {
    const auto range = parse_ipv4_range(text);
    return range && range->overlaps({ip, 32});
  };
  const auto pool = cluster_cidr_of(state).value_or(default_cluster_cidr).to_string();
  for (const std::string& range : {pool, worker.pod_cidr})
    if (covers(range)) return "in the pod range " + range;
  const objects::View view(state, std::make_shared<objects::Cache>());
  for (const auto& object : view.list<networking::ServiceCIDR>(""))
    for (const std::string& range : object->spec.cidrs)
      if (covers(range)) return "in the Service range " + range;
  if (view.get<networking::IPAddress>("", worker.host)) return "the address of a load balancer";
  // actors/api/writes/api_settings defines this ConfigMap, but that folder depends on this one.
  const auto api = view.get<core::ConfigMap>("kube-system", "shoal-api");
  const auto* address = api ? api->data.get("address") : nullptr;
  return address && trim(*address) == worker.host ? "the API address" : "";
}

}  // namespace

Status check_worker_host(const store::Snapshot& state, const Member& worker,
                         std::string_view source) {
  if (is_stored_host(state, worker)) return {};
  // It gets an address of its own pod range, which only the tunnel can reach.
  if (worker.behind_nat && is_encrypted(members_of(state))) return {};
  source = source.substr(0, source.rfind(':'));
  const auto ip = parse_ipv4(worker.host);
  if (!ip || worker.behind_nat ||
      (worker.host != source && !(worker.host.starts_with("127.") && source.starts_with("127."))))
    return {Code::forbidden,
            fmt::format("the worker {} advertises {}, but its connection comes from {}; set "
                        "--advertise to an address of its machine that the replicas reach "
                        "without NAT, or encrypt the cluster with `shoal create --encrypt`",
                        worker.name, worker.host, source)};
  const std::string use = other_use_of(*ip, state, worker);
  if (use.empty()) return {};
  return {
      Code::forbidden,
      fmt::format("the worker {} advertises {}, which is {}; set --advertise to another address",
                  worker.name, worker.host, use)};
}

}  // namespace shoal::cluster
