#include "node/network/rules/policy_rules.hpp"

#include <algorithm>
#include <set>

#include "node/network/rules/address_set.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/model/walk/select.hpp"
#include "storage/objects/outline.hpp"
#include "storage/objects/quarantine.hpp"

namespace shoal::network {
namespace {

// Further rules of a policy are omitted, so that it allows less traffic, never more.
constexpr size_t policy_rules_max = 1000, policy_bytes_max = 4 << 20;
// The same applies when its selectors and port names have been compared with this many objects.
constexpr size_t policy_comparisons_max = 5'000'000;
// All policies of a namespace together get the bytes and comparisons of this many policies.
constexpr size_t policies_of_namespace = 4;
// The kernel tests rules one by one for each packet, at the expense of all pods of the node. The
// policies of a namespace allow nothing further once a packet could pass this many rules.
constexpr size_t namespace_steps_max = 20'000;
// The time to load a table grows with the square of its sets, so each counts as this many rules.
constexpr size_t steps_per_set = 10;

using Peers = std::vector<networking::NetworkPolicyPeer>;
using Ports = std::vector<networking::NetworkPolicyPort>;
using PodsByIp = std::map<uint32_t, std::shared_ptr<const core::Pod>>;

struct Direction {
  std::string type;  // as in policyTypes
  std::string name;
  std::string own, peer;  // the fields of a packet with the addresses of the pod and its peer
};
const Direction ingress{"Ingress", "ingress", "ip daddr", "ip saddr"};
const Direction egress{"Egress", "egress", "ip saddr", "ip daddr"};

schema::LabelSelector parsed(const meta::LabelSelector& selector) {
  auto result = schema::label_selector_of(selector);
  return result.ok() ? std::move(*result) : schema::LabelSelector::nothing();
}

// The status of a pod keeps its address after another pod has got it, so the newest pod counts.
void add_by_ip(const std::shared_ptr<const core::Pod>& pod, PodsByIp& out) {
  const auto ip = parse_ipv4(pod->status.podIP);
  const auto& phase = pod->status.phase;
  if (!ip || pod->spec.hostNetwork || phase == "Succeeded" || phase == "Failed") return;
  auto& holder = out[*ip];
  if (!holder || holder->metadata.creationTimestamp < pod->metadata.creationTimestamp) holder = pod;
}

PodsByIp by_ip(const std::vector<objects::Typed<core::Pod>>& pods) {
  PodsByIp out;
  for (const auto& pod : pods) add_by_ip(pod.value, out);
  return out;
}

// Policies that were written for Kubernetes allow DNS by selecting the pods of CoreDNS. The node's
// name server counts as such a pod.
std::shared_ptr<const core::Pod> name_server_pod() {
  auto pod = std::make_shared<core::Pod>();
  pod->metadata.labels["k8s-app"] = "kube-dns";
  auto& ports = pod->spec.containers.emplace_back().ports;
  for (const auto& [name, protocol] : {std::pair("dns", "UDP"), std::pair("dns-tcp", "TCP")}) {
    auto& port = ports.emplace_back();
    port.name = name;
    port.protocol = protocol;
    port.containerPort = 53;
  }
  return pod;
}

size_t port_count(const core::Pod& pod) {
  size_t count = 0;
  for (const auto* containers : {&pod.spec.containers, &pod.spec.initContainers})
    for (const auto& container : *containers) count += container.ports.size();
  return count;
}

// Returns how much of a policy's limit the earlier policies of its namespace have taken.
size_t excess_usage(size_t used_by_namespace, size_t policy_max) {
  return used_by_namespace - std::min(used_by_namespace, (policies_of_namespace - 1) * policy_max);
}

void append(std::string& list, const std::string& element) {
  list += (list.empty() ? "" : ", ") + element;
}

AddressSet blocks_of(const Peers& peers) {
  AddressSet blocks;
  for (const auto& peer : peers) {
    const auto range = peer.ipBlock ? parse_ipv4_range(peer.ipBlock->cidr) : std::nullopt;
    if (!range) continue;
    std::vector<Ipv4Range> exceptions;
    for (const auto& text : peer.ipBlock->except)
      exceptions.push_back(parse_ipv4_range(text).value_or(*range));
    blocks.add(*range, std::move(exceptions));
  }
  return blocks;
}

// Returns the starts of the rules that match these peers. `pods` are those that they select.
std::vector<std::string> match_peers(const Direction& direction, const Peers& peers,
                                     const PodsByIp& pods) {
  std::string list;
  for (const auto& [ip, pod] : pods) append(list, print_ipv4(ip));
  std::vector<std::string> matches;
  if (peers.empty()) matches.emplace_back();
  if (!list.empty()) matches.push_back(direction.peer + " { " + list + " } ");
  if (const auto blocks = blocks_of(peers); !blocks.empty())
    matches.push_back(direction.peer + " " + blocks.render() + " ");
  return matches;
}

// Returns true if the peers can also match pods that none of their selectors selects.
bool may_match_any_pod(const Peers& peers) {
  return peers.empty() || std::ranges::any_of(peers, [](auto& peer) { return bool(peer.ipBlock); });
}

// Returns how much a rule of a policy counts against namespace_steps_max.
size_t steps_of_rule(const Peers& peers, const Ports& ports, size_t peer_matches) {
  const size_t peer_sets = peers.empty() ? 0 : peer_matches;
  const size_t named_ports = std::ranges::count_if(
      ports, [](const auto& each) { return each.port && each.port->is_text(); });
  return peer_matches * (1 + ports.size()) + (peer_sets + named_ports) * steps_per_set;
}

// Returns the start of a rule, or nothing if no packet can match.
// The name of a port can stand for a different number in each of the `servers`.
std::optional<std::string> match_port(const networking::NetworkPolicyPort& port,
                                      const std::function<PodsByIp()>& servers) {
  const std::string protocol(protocol_name(port.protocol.value_or("")));
  if (!port.port) return "meta l4proto " + protocol + " ";
  if (const int32_t first = port.port->number(); !port.port->is_text())
    return protocol + " dport " + std::to_string(first) +
           (port.endPort > first ? "-" + std::to_string(*port.endPort) : "") + " ";
  std::string list;
  for (const auto& [ip, pod] : servers()) {
    std::set<int32_t> numbers;
    for (const auto* containers : {&pod->spec.containers, &pod->spec.initContainers})
      for (const auto& container : *containers)
        for (const auto& offered : container.ports)
          if (offered.name == port.port->text() && protocol_name(offered.protocol) == protocol)
            numbers.insert(offered.containerPort);
    for (const auto number : numbers) append(list, print_ipv4(ip) + " . " + std::to_string(number));
  }
  if (list.empty()) return std::nullopt;
  return "ip daddr . " + protocol + " dport { " + list + " } ";
}

class PolicyItems {
 public:
  PolicyItems(const objects::View& view, const LocalNode& node)
      : view_(view), node_(node), local_(by_ip(view.by_index<core::Pod>("node", node.name))) {}

  PolicyRules take() {
    const auto policies = view_.list<networking::NetworkPolicy>("");
    for (const auto* direction : {&egress, &ingress}) {
      std::vector<const networking::NetworkPolicy*> relevant;
      for (const auto& policy : policies)
        if (std::ranges::count(policy->spec.policyTypes, direction->type))
          relevant.push_back(&*policy);
      if (!relevant.empty()) add_direction(*direction, relevant);
    }
    // Policies identify pods by their addresses, so a pod must not send with a forged address.
    items_.hook("spoofing", "type filter hook prerouting priority -300",
                {R"(iifname "vh*" fib saddr . iif oif missing drop)",
                 R"(iifname "veth*" fib saddr . iif oif missing drop)"});
    return {std::move(items_), std::move(too_large_)};
  }

 private:
  void add_direction(const Direction& direction,
                     const std::vector<const networking::NetworkPolicy*>& policies) {
    const std::string map = direction.name + "-pods";
    items_.map(map, "type ipv4_addr : verdict");
    // A pod whose address is not in its status yet may be isolated, so its packets are dropped.
    const std::vector<std::string> rules{
        "ct state established,related accept", "iif lo accept", direction.own + " vmap @" + map,
        (&direction == &egress ? "iifname \"" : "oifname \"") + std::string(probe_device) +
            "\" accept",
        direction.own + " " + node_.pod_range.to_string() + " drop"};
    // A packet must pass the hooks of both directions. They see it after Services were translated.
    items_.hook("forward-" + direction.name, "type filter hook forward priority 0", rules);
    if (&direction == &egress)
      items_.hook("input-egress", "type filter hook input priority 0", rules);

    std::map<uint32_t, std::vector<std::string>> isolated;
    for (const auto* policy : policies) {
      const std::string key =
          std::string(policies_prefix) + policy->metadata.namespace_ + "/" + policy->metadata.name;
      const PodsByIp selected = selected_by(*policy, key);
      if (selected.empty()) continue;
      // A quarantined policy isolates its pods, and allows nothing.
      std::string rule = "continue";
      if (++used_[policy->metadata.namespace_].steps > namespace_steps_max) {
        too_large_.emplace(policy->metadata.namespace_, policy->metadata.name);
      } else if (!quarantined_selectors_.skips(key) && !quarantined_rules_.skips(key)) {
        const WorkMark mark = quarantined_rules_.mark(key);
        rule = "jump " + add_policy(direction, *policy, selected);
      }
      for (const auto& [ip, pod] : selected)
        if (rule != "continue" || isolated[ip].empty()) isolated[ip].push_back(rule);
    }
    for (const auto& [ip, pod] : local_) add_pod(direction, print_ipv4(ip), isolated[ip]);
  }

  // A quarantined selector matches all pods of its namespace.
  PodsByIp selected_by(const networking::NetworkPolicy& policy, const std::string& key) const {
    PodsByIp selected;
    for (const auto& [ip, pod] : local_)
      if (pod->metadata.namespace_ == policy.metadata.namespace_) selected[ip] = pod;
    if (quarantined_selectors_.skips(key)) return selected;
    const WorkMark mark = quarantined_selectors_.mark(key);
    const auto selector = parsed(policy.spec.podSelector);
    std::erase_if(selected, [&](const auto& each) {
      return !selector.matches(each.second->metadata.labels);
    });
    return selected;
  }

  void add_pod(const Direction& direction, const std::string& ip, std::vector<std::string> rules) {
    const std::string chain = direction.name + "-pod-" + ip;
    items_.element(direction.name + "-pods", ip, rules.empty() ? "accept" : "goto " + chain);
    if (rules.empty()) return;
    rules.push_back(direction.peer + " " + ip + " accept");  // to itself, through a Service
    rules.push_back("drop");
    items_.chain(chain, std::move(rules));
  }

  // The chain of one policy in one direction, while it is being built.
  struct PolicyChain {
    const Direction& direction;
    const std::string& namespace_;
    const PodsByIp& selected;  // the local pods that the policy isolates
    std::string name;
    std::vector<std::string> rules = {};
    size_t rules_seen = 0;  // rules of the policy, including omitted ones
    size_t bytes = 0;       // counted against policy_bytes_max
  };

  // Returns the name of its chain.
  std::string add_policy(const Direction& direction, const networking::NetworkPolicy& policy,
                         const PodsByIp& selected) {
    PolicyChain chain{direction, policy.metadata.namespace_, selected, direction.name + "-policy-"};
    for (const unsigned char c : policy.metadata.uid) chain.name += std::isalnum(c) ? char(c) : '-';

    // When the namespace has little left, the policy begins with a part of its own limits used.
    Used& earlier = used_[policy.metadata.namespace_];
    const Used start{excess_usage(earlier.bytes, policy_bytes_max),
                     excess_usage(earlier.comparisons, policy_comparisons_max)};
    chain.bytes = start.bytes;
    comparisons_ = start.comparisons;

    if (&direction == &ingress)
      for (const auto& rule : policy.spec.ingress) add_rule(chain, rule.from, rule.ports);
    else
      for (const auto& rule : policy.spec.egress) add_rule(chain, rule.to, rule.ports);

    if (exceeds_limits(chain) || earlier.steps > namespace_steps_max)
      too_large_.emplace(policy.metadata.namespace_, policy.metadata.name);
    earlier.bytes += chain.bytes - start.bytes;
    earlier.comparisons += comparisons_ - start.comparisons;
    items_.chain(chain.name, std::move(chain.rules));
    return chain.name;
  }

  bool exceeds_limits(const PolicyChain& chain) const {
    return chain.rules_seen > policy_rules_max || chain.bytes > policy_bytes_max ||
           comparisons_ > policy_comparisons_max;
  }

  // Adds one ingress or egress rule of the policy, unless that would exceed a limit.
  void add_rule(PolicyChain& chain, const Peers& peers, const Ports& ports) {
    const size_t number = chain.rules_seen++;
    if (exceeds_limits(chain)) return;
    const auto pods = peer_pods(chain.namespace_, peers);
    const auto matches = match_peers(chain.direction, peers, pods);
    if (matches.empty()) return;

    size_t& steps = used_[chain.namespace_].steps;
    steps += steps_of_rule(peers, ports, matches.size());
    if (steps > namespace_steps_max) return;

    // The pods that receive the packets give the names of ports their numbers.
    const auto servers = [&] {
      if (&chain.direction == &ingress) return within_comparisons(chain.selected);
      return within_comparisons(may_match_any_pod(peers) ? pods_in("") : pods);
    };
    const auto verdict =
        add_ports(chain.name + "-ports-" + std::to_string(number), ports, chain.bytes, servers);
    for (const auto& match : matches)
      chain.bytes += chain.rules.emplace_back(match + verdict).size();
  }

  // Returns the pods if the policy may still compare a name with all their ports, otherwise none.
  PodsByIp within_comparisons(const PodsByIp& servers) {
    size_t offered = 0;
    for (const auto& [ip, pod] : servers) offered += 1 + port_count(*pod);
    return may_compare(offered) ? servers : PodsByIp();
  }

  // Returns a verdict that accepts packets to these ports. Adds the size of its rules to `bytes`.
  std::string add_ports(const std::string& chain, const Ports& ports, size_t& bytes,
                        const std::function<PodsByIp()>& servers) {
    if (ports.empty()) return "accept";
    std::vector<std::string> rules;
    for (const auto& port : ports) {
      if (bytes > policy_bytes_max || !may_compare(0)) break;
      if (const auto match = match_port(port, servers))
        bytes += rules.emplace_back(*match + "accept").size();
    }
    items_.chain(chain, std::move(rules));
    return "jump " + chain;
  }

  PodsByIp peer_pods(const std::string& own_namespace, const Peers& peers) {
    PodsByIp out;
    for (const auto& peer : peers) {
      if (!peer.podSelector && !peer.namespaceSelector) continue;
      const auto selector = peer.podSelector ? parsed(*peer.podSelector) : schema::LabelSelector();
      auto add = [&](const std::string& namespace_) {
        if (!may_compare(pods_in(namespace_).size() * (1 + selector.requirements().size()))) return;
        for (const auto& [ip, pod] : pods_in(namespace_))
          if (selector.matches(pod->metadata.labels)) out[ip] = pod;
      };
      if (!peer.namespaceSelector) {
        add(own_namespace);
        continue;
      }
      const auto namespaces = parsed(*peer.namespaceSelector);
      const auto all = view_.list<core::Namespace>("");
      if (!may_compare(all.size() * (1 + namespaces.requirements().size()))) break;
      for (const auto& each : all)
        if (namespaces.matches(each->metadata.labels)) add(each->metadata.name);
    }
    return out;
  }

  bool may_compare(size_t count) { return (comparisons_ += count) <= policy_comparisons_max; }

  // An empty name stands for all namespaces.
  const PodsByIp& pods_in(const std::string& namespace_) {
    const auto [entry, added] = by_namespace_.try_emplace(namespace_);
    if (!added) return entry->second;
    entry->second = by_ip(view_.list<core::Pod>(namespace_));
    if (!namespace_.empty())
      std::erase_if(entry->second,
                    [&](const auto& each) { return has_lost(*each.second, each.first); });
    if (namespace_.empty() || namespace_ == "kube-system")
      entry->second[node_.dns_ip] = name_server_pod();
    return entry->second;
  }

  // Returns true if a newer pod of the same node, in any namespace, shows the address. A worker
  // does not know the nodes of remote pods, but its feed omits such pods.
  bool has_lost(const core::Pod& pod, uint32_t ip) {
    if (pod.spec.nodeName.empty()) return false;
    const auto [entry, added] = outlines_by_node_.try_emplace(pod.spec.nodeName);
    PodsByIp& holders = entry->second;
    if (added)
      view_.each_by_index(objects::pod_outline_kind(), "node", pod.spec.nodeName,
                          [&](const objects::BoxPtr& box) {
                            add_by_ip({box, &box->as<core::Pod>()}, holders);
                            return true;
                          });
    const auto holder = holders.find(ip);
    return holder != holders.end() &&
           holder->second->metadata.namespace_ != pod.metadata.namespace_;
  }

  const objects::View& view_;
  const LocalNode& node_;
  const PodsByIp local_;
  const objects::Quarantine quarantined_selectors_{view_, "policy-selectors"};
  const objects::Quarantine quarantined_rules_{view_, "policies"};
  std::map<std::string, PodsByIp> by_namespace_, outlines_by_node_;
  size_t comparisons_ = 0;  // for the current policy
  struct Used {
    size_t bytes = 0, comparisons = 0, steps = 0;
  };
  std::map<std::string, Used> used_;  // by namespace
  Items items_;
  std::set<std::pair<std::string, std::string>> too_large_;
};

bool belongs_to(const Sandbox& sandbox, const core::Pod& pod) {
  if (sandbox.ip != pod.status.podIP) return false;
  // A static pod and its mirror pod have different uids.
  if (pod.metadata.annotations.contains("kubernetes.io/config.mirror"))
    return sandbox.namespace_ == pod.metadata.namespace_ && sandbox.name == pod.metadata.name;
  return sandbox.uid == pod.metadata.uid;
}

}  // namespace

PolicyRules policy_rules(const objects::View& view, const LocalNode& node) {
  if (view.snapshot().count(policies_prefix) == 0) return {};
  return PolicyItems(view, node).take();
}

Items ipv6_policy_rules(bool has_policies) {
  const std::string drop = has_policies ? "drop" : "ip6 saddr fe80::/10 meta l4proto tcp drop";
  Items items;
  items.hook("from-pods", "type filter hook prerouting priority -300",
             {R"(iifname "vh*" )" + drop, R"(iifname "veth*" )" + drop});
  return items;
}

Items PodInterfaces::update(
    const objects::View& view, const LocalNode& node, const PodRoutes& routed,
    const std::function<std::optional<std::vector<Sandbox>>()>& list_sandboxes) {
  const auto before = std::exchange(confirmed_, {});
  auto assumed_before = std::exchange(assumed_, {});
  has_unconfirmed_ = false;
  connected_.clear();
  bool asked = false;
  std::optional<std::vector<Sandbox>> sandboxes;
  const auto owns = [&](const core::Pod& pod, uint32_t interface) {
    if (before.contains({pod.metadata.uid, interface})) return true;
    if (!asked) {
      asked = true;
      sandboxes = list_sandboxes();
    }
    return sandboxes &&
           std::ranges::any_of(*sandboxes, [&](const auto& each) { return belongs_to(each, pod); });
  };
  Items items;
  if (view.snapshot().count(policies_prefix) == 0) return items;
  items.set("pods", "type ipv4_addr");
  items.set("interfaces", "type ipv4_addr . iface_index");
  const std::string from = "ip saddr @pods ip saddr . iif != @interfaces drop";
  items.hook("input-interfaces", "type filter hook input priority 0", {from});
  items.hook("forward-interfaces", "type filter hook forward priority 0",
             {from, "ip daddr @pods ip daddr . oif != @interfaces drop"});
  if (routed.bridge != 0)
    items.hook("bridge-spoofing", "type filter hook prerouting priority -300",
               {"iif " + std::to_string(routed.bridge) + " fib saddr . iif oif missing drop"});
  for (const auto& [ip, pod] : by_ip(view.by_index<core::Pod>("node", node.name))) {
    const auto& uid = pod->metadata.uid;
    if (!contains(node.pod_range, ip)) {
      connected_[uid] = pod->status.podIP;
      continue;
    }
    items.element("pods", print_ipv4(ip));
    const uint32_t interface = routed.interface_of(ip);
    if (interface != 0 && owns(*pod, interface)) {
      confirmed_.emplace(uid, interface);
    } else {
      has_unconfirmed_ = true;
      assumed_.insert(assumed_before.extract(uid));
      if (interface == 0 || sandboxes) continue;
      if (assumed_.try_emplace(uid, interface).first->second != interface) continue;
    }
    items.element("interfaces", print_ipv4(ip) + " . " + std::to_string(interface));
    connected_[uid] = pod->status.podIP;
  }
  return items;
}

}  // namespace shoal::network
