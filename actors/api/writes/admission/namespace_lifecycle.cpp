// The plugin NamespaceLifecycle. Objects can only be created in a namespace that exists and is not
// being deleted, and the namespaces that the cluster needs cannot be deleted.

#include <algorithm>

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/core.hpp"
#include "storage/store/key.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view undeletable_namespaces[] = {"default", "kube-system", "kube-public"};

Status check_deletion(const AdmissionRequest& request) {
  if (!request.kind.group.empty() || request.kind.plural != "namespaces") return {};
  const auto kept =
      std::find(std::begin(undeletable_namespaces), std::end(undeletable_namespaces), request.name);
  if (kept == std::end(undeletable_namespaces)) return {};
  return refuse(request, "this namespace may not be deleted");
}

}  // namespace

Status check_namespace_lifecycle(AdmissionRequest& request) {
  if (request.action == Action::remove) return check_deletion(request);
  if (request.action != Action::create || !request.kind.namespaced) return {};
  // Clients cannot evict or bind the pods of a namespace that is being deleted, but controllers
  // can.
  if (!request.subresource.empty() && !request.context.by_client) return {};
  const std::string namespace_(request.namespace_);
  const auto found = request.view.get<core::Namespace>("", namespace_);
  if (!found)
    return not_found(resource_name(objects::View::kind_of<core::Namespace>()), namespace_);
  if (!found->metadata.deletionTimestamp.is_zero())
    return refuse(request,
                  "unable to create new content in namespace " + namespace_ +
                      " because it is being terminated",
                  {{"NamespaceTerminating", "namespace " + namespace_ + " is being terminated",
                    "metadata.namespace"}});
  request.planned.transaction.preconditions.push_back(
      log::precondition::NamespaceActive{store::namespace_key(namespace_)});
  return {};
}

}  // namespace shoal::api
