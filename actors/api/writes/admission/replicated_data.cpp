// The plugin ReplicatedData, which Kubernetes does not have. It refuses deletions that would erase
// or stop replicated volumes. A finalizer would only delay them, and they cannot be taken back.

#include "actors/api/writes/admission/plugins.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/replicated/replicated_names.hpp"

namespace shoal::api {
namespace {

bool is_current_pool(const objects::View& view, std::string_view id) {
  const auto pool = view.get<replicated::StoragePool>("", replicated::pool_name);
  return pool && !id.empty() && id == (pool->spec.id.empty() ? pool->status.id : pool->spec.id);
}

Status check_has_no_claim(const AdmissionRequest& request) {
  for (const auto& volume : request.view.list<core::PersistentVolume>("")) {
    const auto& source = volume->spec.csi;
    const auto& named = volume->spec.claimRef;
    if (!named || !source || source->driver != replicated::driver_name ||
        source->volumeHandle != request.name)
      continue;
    const auto claim =
        request.view.get<core::PersistentVolumeClaim>(named->namespace_, named->name);
    if (claim && claim->metadata.uid == named->uid &&
        claim->spec.volumeName == volume->metadata.name)
      return refuse(request, "it has the data of the claim " + named->namespace_ + "/" +
                                 named->name + "; delete that claim first");
  }
  return {};
}

}  // namespace

Status protect_replicated_data(AdmissionRequest& request) {
  using namespace replicated;
  if (request.action != Action::remove || !request.old) return {};
  const schema::Box& old = *request.old;
  if (old.is<StoragePool>() && !request.view.list<ReplicatedVolume>("").empty())
    return refuse(request, "the pool still has volumes; see `kubectl get replicatedvolumes`");
  if (old.is<ReplicatedVolume>() &&
      is_current_pool(request.view, old.as<ReplicatedVolume>().status.pool))
    return check_has_no_claim(request);
  if (old.is<core::Secret>() && request.namespace_ == secrets_namespace &&
      request.name.starts_with(pool_secret("")) &&
      is_current_pool(request.view, request.name.substr(pool_secret("").size())))
    return refuse(request, "it has the only keys of the storage pool; delete that pool first");
  return {};
}

}  // namespace shoal::api
