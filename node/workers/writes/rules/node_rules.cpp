// The rules for a worker's Nodes and Events, and for the addresses that it reports.

#include <algorithm>

#include "actors/cluster/rules/dead_node.hpp"
#include "actors/cluster/rules/node_addresses.hpp"
#include "actors/cluster/rules/node_annotations.hpp"
#include "actors/routing/node_label.hpp"
#include "node/workers/writes/rules/kind_rules.hpp"
#include "schema/base/public_address.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/networking/networking.hpp"

namespace shoal::workers {
namespace {

// The Syncs of the network write these.
constexpr std::string_view own_annotations[] = {
    cluster::networks_annotation, cluster::probe_annotation, cluster::external_address_annotation,
    cluster::used_ports_annotation};
// A cloud controller may add one of each family, or one for each card.
constexpr ptrdiff_t external_addresses_max = 4;
constexpr uint8_t simulated_range_bits_min = 16;

struct OwnedAddresses {
  static constexpr std::string_view sources[] = {cluster::members_prefix,
                                                 "networking.k8s.io/servicecidrs/"};
  static OwnedAddresses derive(const objects::View& view) {
    OwnedAddresses out;
    for (const auto& [name, member] : cluster::members_of(view.snapshot())) {
      if (const auto ip = parse_ipv4(member.host)) out.all.push_back({{*ip, 32}, name, true});
      if (const auto pods = parse_ipv4_range(member.pod_cidr)) out.all.push_back({*pods, name});
    }
    for (const auto& object : view.list<networking::ServiceCIDR>(""))
      for (const auto& text : object->spec.cidrs)
        if (const auto range = parse_ipv4_range(text)) out.all.push_back({*range, ""});
    return out;
  }
  struct Entry {
    Ipv4Range range;
    NodeName member;  // empty: Services
    bool is_host = false;
  };
  std::vector<Entry> all;
};

template <class Map>
bool differs_at(const Map& next, const Map& old, std::string_view key) {
  const auto *a = next.get(key), *b = old.get(key);
  return a && b ? *a != *b : a != b;
}

Reason check_node_metadata(const Requester& by, const meta::ObjectMeta& next,
                           const meta::ObjectMeta& old) {
  if (next.finalizers != old.finalizers || !(next.ownerReferences == old.ownerReferences))
    return "cannot change finalizers or owners";
  // NodeRestriction checks the other labels. These would attract the pods and clients of others.
  for (const auto& [key, value] : next.labels)
    if (differs_at(next.labels, old.labels, key) &&
        (key == "kubernetes.io/hostname" ? value != by.node : routing::is_ingress_label(key)))
      return "cannot set the label " + key;
  for (const auto* side : {&next.annotations, &old.annotations})
    for (const auto& [key, value] : *side)
      if (key != cluster::hosted_by_annotation && std::ranges::count(own_annotations, key) == 0 &&
          differs_at(next.annotations, old.annotations, key))
        return "cannot change the annotation " + key;
  // The annotation decides with which member a Node is declared dead, and who serves its streams.
  const auto* host = next.annotations.get(cluster::hosted_by_annotation);
  const bool is_right = by.node == by.worker.name ? !host : host && *host == by.worker.name;
  return is_right ? "" : "cannot claim another host";
}

Reason check_pod_range(const Requester& by, const core::NodeSpec& spec) {
  const auto range = parse_ipv4_range(spec.podCIDR);
  if (!range || spec.podCIDRs != std::vector{spec.podCIDR}) return "must have one IPv4 podCIDR";
  if (by.node == by.worker.name)  // without root, pods have loopback addresses
    return spec.podCIDR == by.worker.pod_cidr || (range->base >> 24 == 127 && range->bits >= 8)
               ? ""
               : "its podCIDR must be " + by.worker.pod_cidr;
  if (range->bits < simulated_range_bits_min) return "the podCIDR is too large";
  return other_owner(by, *range, false);
}

// Nobody can verify an external address, so no node sends packets there, and only Services with a
// pod on the worker publish it. It must not name a machine of a private network or of the cluster.
bool may_be_external_address(const Requester& by, const core::NodeAddress& address,
                             const core::NodeStatus& status) {
  const auto ip = parse_ipv4(address.address);
  return address.type == "ExternalIP" && ip && is_public_address(*ip) &&
         other_owner(by, {*ip, 32}, true).empty() &&
         !by.view.get<networking::IPAddress>("", address.address) &&
         std::ranges::count(status.addresses, address.type, &core::NodeAddress::type) <=
             external_addresses_max;
}

Reason check_node_addresses(const Requester& by, const core::NodeStatus& next,
                            const core::NodeStatus& old) {
  for (const auto& each : next.addresses) {
    const bool is_own = each.type == "Hostname"
                            ? each.address == by.node
                            : each.type == "InternalIP" && each.address == by.worker.host;
    if (!is_own && std::ranges::count(old.addresses, each) == 0 &&
        !may_be_external_address(by, each, next))
      return "can report only its name, a public external address and the address " +
             by.worker.host;
  }
  return "";
}

bool is_own_subject(const Requester& by, const core::Event& event) {
  const auto& about = event.involvedObject;
  if (about.apiVersion != "v1") return false;
  if (about.kind == "Node") {
    const auto node = by.view.get<core::Node>("", by.node);
    return about.name == by.node && about.namespace_.empty() &&
           event.metadata.namespace_ == "default" && node &&
           (node->metadata.uid == about.uid || about.uid == by.node);
  }
  if (about.kind != "Pod" || about.namespace_ != event.metadata.namespace_) return false;
  if (by.has_deleted && by.has_deleted(pod_id(about.namespace_, about.name, about.uid)))
    return true;
  const auto pod = by.view.get<core::Pod>(about.namespace_, about.name);
  if (!pod || pod->spec.nodeName != by.node) return false;
  // The annotation of a mirror pod is the uid of its static pod.
  const auto* static_uid = pod->metadata.annotations.get("kubernetes.io/config.mirror");
  return about.uid == pod->metadata.uid ||
         (static_uid && about.uid == *static_uid && about.uid.find('-') == std::string::npos);
}

}  // namespace

Reason other_owner(const Requester& by, const Ipv4Range& range, bool with_hosts) {
  const auto owned = by.view.derived<OwnedAddresses>();
  for (const auto& each : owned->all)
    if (each.member != by.worker.name && (with_hosts || !each.is_host) &&
        each.range.overlaps(range))
      return "cannot use the addresses of " +
             (each.member.empty() ? "Services" : "the node " + each.member);
  return "";
}

Reason node_rule(const Write& write) {
  static const core::Node none;
  const core::Node& next = write.next<core::Node>();
  const core::Node& old = write.old ? write.old->as<core::Node>() : none;
  if (const auto* host = old.metadata.annotations.get(cluster::hosted_by_annotation);
      host && *host != write.by.worker.name)
    return "another node hosts this Node";
  if (Reason why = check_node_addresses(write.by, next.status, old.status); !why.empty())
    return why;
  if (write.is(objects::Operation::Verb::update_status)) return "";
  if (Reason why = check_node_metadata(write.by, next.metadata, old.metadata); !why.empty())
    return why;
  core::NodeSpec allowed = old.spec;
  if (!write.old) allowed.taints = next.spec.taints;
  if (allowed.providerID.empty()) allowed.providerID = next.spec.providerID;
  allowed.podCIDR = next.spec.podCIDR;
  allowed.podCIDRs = next.spec.podCIDRs;
  if (!(next.spec == allowed)) return "can set only podCIDR and providerID in the spec";
  if (next.spec.podCIDR == old.spec.podCIDR && next.spec.podCIDRs == old.spec.podCIDRs) return "";
  return check_pod_range(write.by, next.spec);
}

Reason event_rule(const Write& write) {
  const auto& event = write.next<core::Event>();
  const auto& about = event.involvedObject;
  const NodeName& node = write.by.node;
  constexpr size_t name_prefix_max = 200;
  if (!is_own_subject(write.by, event) || event.related ||
      !event.metadata.name.starts_with(about.name.substr(0, name_prefix_max)))
    return "can write Events only about itself and its pods";
  const std::string& component = event.reportingComponent;
  if ((component != "kubelet" && component != "network") || event.source.component != component ||
      event.reportingInstance != node || (!event.source.host.empty() && event.source.host != node))
    return "must be the source of its Events";
  return plain_metadata(write, "", "");
}

}  // namespace shoal::workers
