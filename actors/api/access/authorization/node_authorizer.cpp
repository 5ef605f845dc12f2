#include "actors/api/access/authorization/node_authorizer.hpp"

#include <algorithm>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/authorization/node_references.hpp"
#include "actors/api/access/authorization/policy_rules.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view user_prefix = "system:node:";
constexpr std::string_view lease_namespace = "kube-node-lease";

struct NodeAccess {
  const objects::View& view;
  const std::string& node;
  const Attributes& wanted;

  bool asks(std::initializer_list<std::string_view> verbs) const {
    return std::find(verbs.begin(), verbs.end(), wanted.verb) != verbs.end();
  }
};

// Each of these functions returns why the request is refused, or an empty string. The texts are
// those of Kubernetes.
using Reason = std::string;

Reason related(const NodeAccess& access) {
  if (access.wanted.name.empty()) return "No Object name found";
  if (node_uses(access.view, access.node, access.wanted)) return "";
  return "no relationship found between node '" + access.node + "' and this object";
}

Reason read_one(const NodeAccess& access) {
  if (!access.asks({"get"})) return "can only get individual resources of this type";
  if (!access.wanted.subresource.empty()) return "cannot get subresource";
  return related(access);
}

Reason read_namespaced(const NodeAccess& access) {
  if (!access.asks({"get", "list", "watch"})) return "can only read resources of this type";
  if (!access.wanted.subresource.empty()) return "cannot read subresource";
  if (access.wanted.namespace_.empty()) return "can only read namespaced object of this type";
  return related(access);
}

Reason claim(const NodeAccess& access) {
  if (access.wanted.subresource != "status") return read_one(access);
  if (!access.asks({"update", "patch"})) return "can only get/update/patch this type";
  return related(access);
}

Reason service_account(const NodeAccess& access) {
  if (access.wanted.subresource.empty()) return read_one(access);
  if (!access.asks({"create"}) || access.wanted.name.empty())
    return "can only create tokens for individual service accounts";
  if (access.wanted.subresource != "token")
    return "only create token subresource of service account";
  return related(access);
}

Reason lease(const NodeAccess& access) {
  if (!access.asks({"get", "create", "update", "patch", "delete"}))
    return "can only get, create, update, patch, or delete a node lease";
  if (access.wanted.namespace_ != lease_namespace)
    return "can only access leases in the \"" + std::string(lease_namespace) +
           "\" system namespace";
  if (access.wanted.verb != "create" && access.wanted.name != access.node)
    return "can only access node lease with the same name as the requesting node";
  return "";
}

Reason csi_node(const NodeAccess& access) {
  if (!access.wanted.subresource.empty()) return "cannot authorize CSINode subresources";
  if (!access.asks({"get", "create", "update", "patch", "delete"}))
    return "can only get, create, update, patch, or delete a CSINode";
  if (access.wanted.verb != "create" && access.wanted.name != access.node)
    return "can only access CSINode with the same name as the requesting node";
  return "";
}

Reason own_node(const NodeAccess& access) {
  if (access.wanted.subresource == "status" && access.asks({"update", "patch"})) return "";
  if (!access.wanted.subresource.empty()) return "cannot access this subresource of nodes";
  if (access.asks({"create", "update", "patch"})) return "";  // admission checks the name
  if (!access.asks({"get", "list", "watch"})) return "cannot delete nodes";
  if (access.wanted.name == access.node) return "";
  if (access.wanted.name.empty())
    return "node '" + access.node + "' cannot read all nodes, only its own Node object";
  return "node '" + access.node + "' cannot read '" + access.wanted.name +
         "', only its own Node object";
}

bool selects_own_node(const NodeAccess& access) {
  const auto selector = schema::FieldSelector::parse(access.wanted.field_selector);
  const auto* node = selector.ok() ? selector->required_value("spec.nodeName") : nullptr;
  return node && *node == access.node;
}

Reason pod(const NodeAccess& access) {
  const auto& subresource = access.wanted.subresource;
  if (subresource == "status" && access.asks({"update", "patch"})) return "";
  if (subresource == "eviction" && access.asks({"create"})) return "";
  if (!subresource.empty()) return "cannot access this subresource of pods";
  if (access.asks({"create", "delete"})) return "";  // admission allows only mirror pods
  if (!access.asks({"list", "watch"})) return read_one(access);
  return selects_own_node(access) ? ""
                                  : "can only list/watch pods with spec.nodeName field selector";
}

Reason resource_slice(const NodeAccess& access) {
  if (access.asks({"list", "watch", "deletecollection"}) && selects_own_node(access)) return "";
  return "can only list/watch/deletecollection resourceslices with spec.nodeName field selector";
}

struct Rule {
  std::string_view group, resource;
  Reason (*check)(const NodeAccess& access);
};
constexpr Rule node_rules[] = {{"", "secrets", read_namespaced},
                               {"", "configmaps", read_namespaced},
                               {"", "persistentvolumeclaims", claim},
                               {"", "persistentvolumes", read_one},
                               {"", "serviceaccounts", service_account},
                               {"", "nodes", own_node},
                               {"", "pods", pod},
                               {"coordination.k8s.io", "leases", lease},
                               {"resource.k8s.io", "resourceclaims", read_one},
                               {"resource.k8s.io", "resourceslices", resource_slice},
                               {"storage.k8s.io", "csinodes", csi_node},
                               {"storage.k8s.io", "volumeattachments", read_one}};

}  // namespace

std::optional<std::string> node_of(const Caller& caller) {
  if (!caller.user.starts_with(user_prefix) || !caller.in_group(group_nodes)) return std::nullopt;
  if (caller.user.size() == user_prefix.size()) return std::nullopt;  // it names no node
  return caller.user.substr(user_prefix.size());
}

Decision decide_for_node(const objects::View& view, const std::string& node,
                         const Attributes& wanted) {
  const NodeAccess access{view, node, wanted};
  for (const auto& rule : node_rules) {
    if (wanted.group != rule.group || wanted.resource != rule.resource) continue;
    auto reason = rule.check(access);
    return {reason.empty(), std::move(reason)};
  }
  // Everything else is the same for all nodes.
  const auto role = view.get<rbac::ClusterRole>("", "system:node");
  return {role && std::any_of(role->rules.begin(), role->rules.end(),
                              [&](const rbac::PolicyRule& rule) { return allows(rule, wanted); }),
          ""};
}

}  // namespace shoal::api
