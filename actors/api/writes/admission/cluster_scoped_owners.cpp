// The plugin ClusterScopedOwners, which Kubernetes does not have. A cluster-scoped object has
// dependents in all namespaces. Its controller takes them for its children, and they can block its
// deletion. Only a user who may change the owner may therefore add such a reference.

#include <algorithm>

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/common/meta.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

bool may_change_owner(const AdmissionRequest& request, const schema::Kind& kind,
                      const std::string& name) {
  const Authorizer authorizer(request.view);
  Attributes wanted;
  wanted.group = kind.group;
  wanted.resource = kind.plural;
  wanted.name = name;
  for (const char* subresource : {"", "status", "finalizers"}) {
    for (const char* verb : {"update", "patch"}) {
      wanted.verb = verb;
      wanted.subresource = subresource;
      if (authorizer.allows(request.context.caller, wanted)) return true;
    }
  }
  return false;
}

}  // namespace

Status check_cluster_scoped_owners(AdmissionRequest& request) {
  if (!request.context.by_client || !request.kind.namespaced || !request.object ||
      !(request.subresource.empty() || request.subresource == "status"))
    return {};
  for (const auto& owner : objects::metadata_of(request.kind, *request.object).ownerReferences) {
    if (!owner.controller.value_or(false) && !owner.blockOwnerDeletion.value_or(false)) continue;
    if (request.old &&
        std::ranges::count(objects::metadata_of(request.kind, *request.old).ownerReferences, owner))
      continue;
    const size_t slash = owner.apiVersion.find('/');
    const std::string group = slash == std::string::npos ? "" : owner.apiVersion.substr(0, slash);
    const auto kind = request.view.kinds()->find_any_version(group, owner.kind);
    if (kind && !kind->namespaced && !may_change_owner(request, *kind, owner.name))
      return refuse(request, "an owner reference with controller or blockOwnerDeletion to the " +
                                 owner.kind + " " + owner.name +
                                 " needs the permission to update or patch that object, its "
                                 "status or its finalizers");
  }
  return {};
}

}  // namespace shoal::api
