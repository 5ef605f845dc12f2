#pragma once
// Computes the nftables table `shoal-policies`, which enforces NetworkPolicies for the pods of one
// node. Pure.

#include <map>
#include <set>

#include "node/network/rules/addresses.hpp"
#include "node/network/rules/table.hpp"
#include "storage/objects/view.hpp"

namespace shoal::network {

inline constexpr std::string_view policies_prefix = "networking.k8s.io/networkpolicies/";

struct PolicyRules {
  Items items;
  std::set<std::pair<std::string, std::string>> too_large;  // namespaces and names of policies
};

// Empty if the cluster has no policies. Otherwise, reads the pods of this node and those in the
// namespaces that their policies refer to.
PolicyRules policy_rules(const objects::View& view, const LocalNode& node);
// Drops the IPv6 packets of pods, which could otherwise reach their node at its link-local address.
// Without policies, it drops only their TCP from such addresses, which would bypass the node's
// rules for IPv4. Interfaces of other programs have the same names, and may need the rest.
Items ipv6_policy_rules(bool has_policies);

// A running sandbox, as the container runtime reports it.
struct Sandbox {
  std::string ip, uid, namespace_, name;
};

using ConnectedPods = std::map<Uid, std::string>;  // their addresses

// A new pod can get an address that is still in the status of its predecessor. PodInterfaces allows
// the address in a pod's status only at the interface of that pod's sandbox, so the new pod has no
// traffic until the rules have been updated for it. Pods on a bridge share one interface, and lack
// this protection.
class PodInterfaces {
 public:
  // `routed` must have been read after the view. `list_sandboxes` is called at most once, and only
  // if the owner of an interface is not confirmed yet. While it returns nothing, a pod is assumed
  // to own the first interface that its address was routed to.
  Items update(const objects::View& view, const LocalNode& node, const PodRoutes& routed,
               const std::function<std::optional<std::vector<Sandbox>>()>& list_sandboxes);
  // Whether the last update has left the interface of a pod unconfirmed.
  bool has_unconfirmed() const { return has_unconfirmed_; }
  // The pods whose packets the rules of the last update let through to the policies.
  const ConnectedPods& connected() const { return connected_; }

 private:
  std::set<std::pair<std::string, uint32_t>> confirmed_;  // uids of pods, with their interfaces
  std::map<std::string, uint32_t> assumed_;               // likewise
  ConnectedPods connected_;
  bool has_unconfirmed_ = false;
};

}  // namespace shoal::network
