// The plugin NodeRestriction. A node may write only its own objects, so that a stolen key of a node
// does not give access to the others.

#include "actors/api/access/authorization/node_authorizer.hpp"
#include "actors/api/access/authorization/node_references.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/core/node_labels.hpp"
#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/select.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view node_lease_namespace = "kube-node-lease";

// Returns the labels that differ and that a node may not change, separated by commas.
std::string forbidden_labels(const Caller& caller, const schema::Labels& next,
                             const schema::Labels& old) {
  std::string out;
  const auto add = [&](const std::string& label) {
    if (label == core::control_plane_label && caller.in_group(core::replicas_group)) return;
    if (!core::node_may_set_label(label)) out += (out.empty() ? "" : ", ") + label;
  };
  schema::Labels changed;
  for (const auto& [key, value] : next)
    if (const auto* before = old.get(key); !before || *before != value) changed[key] = value;
  for (const auto& [key, value] : old)
    if (!next.contains(key)) changed[key] = value;
  for (const auto& [key, value] : changed) add(key);
  return out;
}

// Each of these functions returns why the request is refused, or an empty string. The texts are
// those of Kubernetes; `node` is the quoted name.
struct NodeRestriction {
  const AdmissionRequest& request;
  const std::string& name;
  std::string node;  // "node "n1""

  std::string pod() const;
  std::string new_pod(const core::Pod& pod) const;
  std::string owner(const core::Pod& pod) const;
  std::string own_node() const;
  std::string changed_node(const core::Node& next, const core::Node& old) const;
  std::string lease() const;
  std::string certificate_request() const;
  bool bound_here(std::string_view pod) const {
    const auto found = request.view.get<core::Pod>(request.namespace_, pod);
    return !found || found->spec.nodeName == name;  // a missing pod is reported later
  }
};

std::string NodeRestriction::owner(const core::Pod& pod) const {
  const auto& owners = pod.metadata.ownerReferences;
  if (owners.size() > 1)
    return node + " can only create pods with a single owner reference set to itself";
  if (owners.empty() || owners[0].apiVersion != "v1" || owners[0].kind != "Node" ||
      owners[0].name != name)
    return node + " can only create pods with an owner reference set to itself";
  if (!owners[0].controller.value_or(false))
    return node + " can only create pods with a controller owner reference set to itself";
  if (owners[0].blockOwnerDeletion.value_or(false))
    return node + " must not set blockOwnerDeletion on an owner reference";
  const auto found = request.view.get<core::Node>("", name);
  if (found && found->metadata.uid != owners[0].uid)
    return "node " + name + " UID mismatch: expected " + owners[0].uid + " got " +
           found->metadata.uid;
  return "";
}

std::string NodeRestriction::new_pod(const core::Pod& pod) const {
  if (!pod.metadata.annotations.contains(mirror_annotation))
    return "pod does not have " + schema::quoted(mirror_annotation) + " annotation, " + node +
           " can only create mirror pods";
  if (pod.spec.nodeName != name)
    return node + " can only create pods with spec.nodeName set to itself";
  if (auto why = owner(pod); !why.empty()) return why;
  if (!pod.spec.serviceAccountName.empty())
    return node + " can not create pods that reference a service account";
  for (const std::string_view resource :
       {"secrets", "configmaps", "persistentvolumeclaims", "resourceclaims"})
    if (uses_any(pod, resource))
      return node + " can not create pods that reference " + std::string(resource);
  return "";
}

std::string NodeRestriction::pod() const {
  const auto& subresource = request.subresource;
  if (subresource == "status") {
    const auto* old = request.old ? &request.old->as<core::Pod>() : nullptr;
    if (old && old->spec.nodeName != name)
      return node + " can only update pod status for pods with spec.nodeName set to itself";
    if (old && !(old->metadata.labels == request.object->as<core::Pod>().metadata.labels))
      return node + " cannot update labels through pod status";
    if (old && !(old->status.resourceClaimStatuses ==
                 request.object->as<core::Pod>().status.resourceClaimStatuses))
      return node + " cannot update resource claim statuses";
    return "";
  }
  if (subresource == "eviction")
    return bound_here(request.name)
               ? ""
               : "node " + name + " can only evict pods with spec.nodeName set to itself";
  if (!subresource.empty())
    return "unexpected pod subresource " + schema::quoted(subresource) +
           ", only 'status' and 'eviction' are allowed";
  if (request.action == Action::create) return new_pod(request.object->as<core::Pod>());
  if (request.action != Action::remove)
    return "unexpected operation \"UPDATE\", " + node + " can only create and delete mirror pods";
  return bound_here(request.name) ? ""
                                  : node + " can only delete pods with spec.nodeName set to itself";
}

std::string NodeRestriction::changed_node(const core::Node& next, const core::Node& old) const {
  if (!(next.spec.taints == old.spec.taints)) return node + " is not allowed to modify taints";
  const auto labels =
      forbidden_labels(request.context.caller, next.metadata.labels, old.metadata.labels);
  if (!labels.empty()) return node + " is not allowed to modify labels: " + labels;
  if (!(next.metadata.ownerReferences == old.metadata.ownerReferences))
    return node + " is not allowed to modify ownerReferences";
  return "";
}

std::string NodeRestriction::own_node() const {
  if (request.action == Action::create) {
    const auto labels = forbidden_labels(request.context.caller,
                                         request.object->as<core::Node>().metadata.labels, {});
    if (!labels.empty()) return node + " is not allowed to set the following labels: " + labels;
  }
  if (request.name != name)
    return node + " is not allowed to modify node " + schema::quoted(request.name);
  if (request.action != Action::update) return "";
  return changed_node(request.object->as<core::Node>(), request.old->as<core::Node>());
}

// A node can only ask for the identities of its own pods.
std::string NodeRestriction::certificate_request() const {
  const auto& spec = request.object->as<certificates::PodCertificateRequest>().spec;
  const auto own = request.view.get<core::Node>("", name);
  const auto pod = request.view.get<core::Pod>(request.namespace_, spec.podName);
  const auto account =
      request.view.get<core::ServiceAccount>(request.namespace_, spec.serviceAccountName);
  if (!own || spec.nodeName != name || spec.nodeUID != own->metadata.uid)
    return node + " can only request certificates with its own name and UID";
  if (!pod || pod->metadata.uid != spec.podUID || pod->spec.nodeName != name)
    return node + " can only request certificates for pods with spec.nodeName set to itself";
  if (!account || account->metadata.uid != spec.serviceAccountUID ||
      pod->spec.serviceAccountName != spec.serviceAccountName)
    return node + " can only request certificates for the service account of the pod";
  for (const auto& volume : pod->spec.volumes) {
    if (!volume.projected) continue;
    for (const auto& source : volume.projected->sources)
      if (source.podCertificate && source.podCertificate->signerName == spec.signerName) return "";
  }
  return node + " can only request certificates from signers that the pod's volumes name";
}

std::string NodeRestriction::lease() const {
  if (request.namespace_ != node_lease_namespace)
    return "can only access leases in the " + schema::quoted(node_lease_namespace) +
           " system namespace";
  if (request.name != name)
    return "can only access node lease with the same name as the requesting node";
  return "";
}

}  // namespace

Status restrict_node(AdmissionRequest& request) {
  const auto name = node_of(request.context.caller);
  if (!name || request.context.caller.in_group(group_masters)) return {};
  const NodeRestriction restriction{request, *name, "node " + schema::quoted(*name)};
  const auto& kind = request.kind;
  std::string why;
  if (kind.group.empty() && kind.plural == "pods") why = restriction.pod();
  if (kind.group.empty() && kind.plural == "nodes") why = restriction.own_node();
  if (kind.plural == "leases") why = restriction.lease();
  if (request.creates<certificates::PodCertificateRequest>())
    why = restriction.certificate_request();
  if (kind.plural == "csinodes" && request.name != *name)
    why = "can only access CSINode with the same name as the requesting node";
  return why.empty() ? Status() : refuse(request, why);
}

}  // namespace shoal::api
