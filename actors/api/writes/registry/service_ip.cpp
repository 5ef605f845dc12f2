#include "actors/api/writes/registry/service_ip.hpp"

#include <algorithm>
#include <optional>

#include "actors/api/writes/registry/node_ports.hpp"
#include "actors/api/writes/registry/service_ranges.hpp"
#include "actors/api/writes/registry/write.hpp"
#include "schema/base/random.hpp"
#include "schema/kinds/common/rules_of.hpp"
#include "schema/kinds/core/validation.hpp"

namespace shoal::api {
namespace {

using Causes = std::vector<Cause>;

constexpr std::string_view ip_pool = "clusterip";
constexpr uint32_t probes_max = 4096;

// The first addresses of a range are assigned only on request or if no others are free, so that
// requests for specific addresses are less likely to fail.
uint32_t reserved_size(const Ipv4Range& range) {
  constexpr uint64_t least = 16, most = 256, share = 16;
  if (range.size() <= least) return 0;
  return static_cast<uint32_t>(std::clamp(range.size() / share, least, most));
}

Status refused(const core::Service& service, std::string detail) {
  const auto& kind = objects::View::kind_of<core::Service>();
  auto address = "[\"" + service.spec.clusterIP + "\"]";
  return invalid(resource_name(kind), service.metadata.name,
                 {field_invalid("spec.clusterIPs", address, detail)});
}

Status check_asked(const objects::View& view, bool dry_run, const core::Service& service) {
  const auto& asked = service.spec.clusterIP;
  const auto address = parse_ipv4(asked);
  const auto ranges = view.derived<ServiceRanges>();
  const bool in_range =
      address && std::any_of(ranges->ready.begin(), ranges->ready.end(),
                             [&](const Ipv4Range& range) { return range.has_host(*address); });
  if (!in_range && dry_run && !ranges->ready.empty())
    return refused(service, "failed to allocate IP " + asked + ": the provided IP (" + asked +
                                ") is not in the valid range. The range of valid IPs is " +
                                ranges->ready.front().to_string());
  if (!in_range)
    return refused(service, "failed to allocate IP " + asked +
                                ": the provided network does not match the current range");
  auto holder = view.snapshot().claim_holder(ip_pool, asked);
  if (holder.empty() || holder == claim_holder(service)) return {};
  return refused(service, "failed to allocate IP " + asked + ": provided IP is already allocated");
}

// Returns a free address of `count` ones from `first`, or nothing. The search starts at a random
// address, so that API servers rarely choose the same one at the same time.
std::optional<std::string> find_free(const objects::View& view, Seed seed, uint32_t first,
                                     uint64_t count) {
  if (count == 0) return {};
  const uint64_t start = Random(seed).below(count);
  for (uint64_t probe = 0; probe < std::min<uint64_t>(count, probes_max); ++probe) {
    auto text = print_ipv4(first + static_cast<uint32_t>((start + probe) % count));
    if (view.snapshot().claim_holder(ip_pool, text).empty()) return text;
  }
  return {};
}

Status choose(const objects::View& view, AllocationSeed seed, core::Service& service) {
  for (const Ipv4Range& range : view.derived<ServiceRanges>()->ready) {
    if (range.size() <= 2) continue;
    const uint32_t first = range.base + 1, reserved = reserved_size(range);
    const uint64_t hosts = range.size() - 2;
    auto found = seed ? find_free(view, *seed, first + reserved, hosts - reserved)
                      : std::optional(print_ipv4(range.base));
    if (!found) found = find_free(view, *seed, first, reserved);
    if (!found) continue;
    service.spec.clusterIP = std::move(*found);
    return {};
  }
  return {Code::internal, "failed to allocate a serviceIP: range is full"};
}

// Kubernetes checks these fields before it assigns an address, and then reports no other errors.
Status check_addresses(const core::Service& service) {
  Causes causes;
  validate_service_addresses(service.spec, "spec", causes);
  if (causes.empty()) return {};
  return invalid(resource_name(objects::View::kind_of<core::Service>()), service.metadata.name,
                 std::move(causes));
}

bool has_address(const core::Service& service) {
  return service.spec.clusterIP != "None" && service.spec.type != "ExternalName";
}

// A headless Service without a selector may have endpoints of any IP family, because others manage
// them. All other Services have the cluster's only family, IPv4.
Status settle_families(core::Service& service) {
  auto& spec = service.spec;
  bool foreign = spec.clusterIP == "None" && spec.selector.empty();
  if (spec.ipFamilies.empty()) spec.ipFamilies = {"IPv4"};
  if (!spec.ipFamilyPolicy) spec.ipFamilyPolicy = foreign ? "RequireDualStack" : "SingleStack";
  if (foreign && spec.ipFamilies.size() == 1 && spec.ipFamilyPolicy != "SingleStack")
    spec.ipFamilies.emplace_back(spec.ipFamilies.front() == "IPv4" ? "IPv6" : "IPv4");
  if (foreign) return {};
  Causes causes;
  if (spec.ipFamilyPolicy == "RequireDualStack")
    causes.push_back(field_invalid("spec.ipFamilyPolicy", "\"RequireDualStack\"",
                                   "this cluster is not configured for dual-stack services"));
  for (size_t i = 0; i < spec.ipFamilies.size(); ++i) {
    if (spec.ipFamilies[i] == "IPv6")
      causes.push_back(field_invalid("spec.ipFamilies[" + std::to_string(i) + "]", "\"IPv6\"",
                                     "not configured on this cluster"));
  }
  if (causes.empty()) return {};
  const auto& kind = objects::View::kind_of<core::Service>();
  return invalid(resource_name(kind), service.metadata.name, std::move(causes));
}

// Clears fields that apply only to Services with external access, if this Service does not have it
// any more.
void drop_outside(const core::Service& old, core::Service& service) {
  auto& spec = service.spec;
  bool outside =
      spec.type == "NodePort" || spec.type == "LoadBalancer" || !spec.externalIPs.empty();
  if (!outside && spec.externalTrafficPolicy == old.spec.externalTrafficPolicy)
    spec.externalTrafficPolicy.clear();
  if (spec.type == "LoadBalancer") return;
  if (spec.allocateLoadBalancerNodePorts == old.spec.allocateLoadBalancerNodePorts)
    spec.allocateLoadBalancerNodePorts.reset();
  if (spec.loadBalancerClass == old.spec.loadBalancerClass) spec.loadBalancerClass.reset();
}

// A Service of type ExternalName has no address. Releases it and clears the fields that belong to
// it.
void drop_address(const core::Service& old, core::Service& service, log::Transaction& transaction) {
  release_cluster_ip(old, transaction);
  auto& spec = service.spec;
  if (spec.clusterIP == old.spec.clusterIP) spec.clusterIP.clear();
  if (spec.clusterIPs == old.spec.clusterIPs) spec.clusterIPs.clear();
  // Validation refuses an address that this write has set, but looks only at the list.
  if (!spec.clusterIP.empty() && spec.clusterIPs.empty()) spec.clusterIPs = {spec.clusterIP};
  if (spec.ipFamilies == old.spec.ipFamilies) spec.ipFamilies.clear();
  if (spec.ipFamilyPolicy == old.spec.ipFamilyPolicy) spec.ipFamilyPolicy.reset();
  if (spec.internalTrafficPolicy == old.spec.internalTrafficPolicy)
    spec.internalTrafficPolicy.reset();
}

}  // namespace

Status claim_cluster_ip(const objects::View& view, AllocationSeed seed, core::Service& service,
                        log::Transaction& transaction) {
  auto& spec = service.spec;
  if (!spec.clusterIP.empty() && spec.clusterIPs.empty()) spec.clusterIPs = {spec.clusterIP};
  if (spec.type == "ExternalName") return {};
  SHOAL_TRY(check_addresses(service));
  SHOAL_TRY(settle_families(service));
  if (!has_address(service)) return {};
  SHOAL_TRY(spec.clusterIP.empty() ? choose(view, seed, service)
                                   : check_asked(view, !seed, service));
  if (spec.clusterIPs.empty()) spec.clusterIPs = {spec.clusterIP};
  transaction.preconditions.push_back(
      log::precondition::Claim{std::string(ip_pool), spec.clusterIP, claim_holder(service)});
  return {};
}

void release_cluster_ip(const core::Service& service, log::Transaction& transaction) {
  if (!has_address(service) || service.spec.clusterIP.empty()) return;
  transaction.records.push_back(
      log::record::Release{std::string(ip_pool), service.spec.clusterIP, claim_holder(service)});
}

Status allocate_for_service(const objects::View& view, AllocationSeed seed,
                            const core::Service* old, core::Service& service,
                            log::Transaction& transaction) {
  bool named_only = service.spec.type == "ExternalName";
  if (old) drop_outside(*old, service);
  if (old && named_only) {
    drop_address(*old, service, transaction);
  } else if (old && old->spec.type != "ExternalName" && !old->spec.clusterIP.empty()) {
    SHOAL_TRY(check_addresses(service));
    SHOAL_TRY(settle_families(service));
  } else {
    SHOAL_TRY(claim_cluster_ip(view, seed, service, transaction));
  }
  return allocate_node_ports(view, seed, old, service, transaction);
}

void release_service(const core::Service& service, log::Transaction& transaction) {
  release_cluster_ip(service, transaction);
  release_node_ports(service, transaction);
}

}  // namespace shoal::api
