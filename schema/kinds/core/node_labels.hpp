#pragma once
// The labels that a node may set on itself. Other labels could attract pods that are not meant for
// it. The rule is that of the admission plugin NodeRestriction in Kubernetes. Pure.

#include <algorithm>
#include <string_view>

namespace shoal::core {

// A node with a replica sets this label on itself. It may do so because it writes as a member of
// replicas_group, to which workers do not belong.
inline constexpr std::string_view control_plane_label = "node-role.kubernetes.io/control-plane";
inline constexpr std::string_view replicas_group = "system:shoal:replicas";

inline constexpr std::string_view restricted_label_domain = "node-restriction.kubernetes.io";
// Labels of Kubernetes that a node may set on its own Node object.
inline constexpr std::string_view own_node_labels[] = {"beta.kubernetes.io/arch",
                                                       "beta.kubernetes.io/instance-type",
                                                       "beta.kubernetes.io/os",
                                                       "failure-domain.beta.kubernetes.io/region",
                                                       "failure-domain.beta.kubernetes.io/zone",
                                                       "kubernetes.io/arch",
                                                       "kubernetes.io/hostname",
                                                       "kubernetes.io/os",
                                                       "node.kubernetes.io/instance-type",
                                                       "topology.kubernetes.io/region",
                                                       "topology.kubernetes.io/zone"};

inline bool in_domain(std::string_view name, std::string_view domain) {
  return name == domain || (name.ends_with(domain) && name[name.size() - domain.size() - 1] == '.');
}

inline bool node_may_set_label(std::string_view label) {
  const auto slash = label.find('/');
  const auto domain = slash == label.npos ? std::string_view() : label.substr(0, slash);
  if (in_domain(domain, restricted_label_domain)) return false;
  if (!in_domain(domain, "kubernetes.io") && !in_domain(domain, "k8s.io")) return true;
  return std::find(std::begin(own_node_labels), std::end(own_node_labels), label) !=
             std::end(own_node_labels) ||
         in_domain(domain, "kubelet.kubernetes.io") || in_domain(domain, "node.kubernetes.io");
}

}  // namespace shoal::core
