// The plugin Obstacles, which Kubernetes does not have. It warns a client whose object is valid but
// will not work. It refuses nothing, because what is missing may be created later.

#include "actors/api/writes/admission/plugins.hpp"
#include "actors/api/writes/obstacles/obstacles.hpp"
#include "actors/routing/gateway.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/common/paths.hpp"
#include "schema/kinds/core/pod_fields.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

// `prefix` leads from the object of the request to the examined part.
void add_findings(AdmissionRequest& request, Findings findings, const std::string& prefix = "") {
  for (auto& obstacle : findings.obstacles) {
    obstacle.field.insert(0, prefix);
    request.planned.warnings.push_back(obstacle.warning());
  }
  for (const auto& note : findings.notes) request.planned.warnings.push_back(prefix + note);
}

void warn_of_claim(AdmissionRequest& request, const core::PersistentVolumeClaim& claim,
                   const std::string& prefix) {
  add_findings(request, examine_claim(request.view, claim, default_storage_class(request.view)),
               prefix);
}

void warn_of_pod_volumes(AdmissionRequest& request, const core::PodSpec& spec,
                         const std::string& path) {
  for (size_t i = 0; i < spec.volumes.size(); ++i) {
    const auto& volume = spec.volumes[i];
    if (volume.csi) {
      Findings findings;
      note_unknown_driver(request.view, ".csi.driver", volume.csi->driver, findings);
      add_findings(request, std::move(findings), item_path(path, "volumes", i));
    }
    if (!volume.ephemeral || !volume.ephemeral->volumeClaimTemplate) continue;
    core::PersistentVolumeClaim claim;
    claim.metadata = volume.ephemeral->volumeClaimTemplate->metadata;
    claim.spec = volume.ephemeral->volumeClaimTemplate->spec;
    warn_of_claim(request, claim,
                  item_path(path, "volumes", i) + ".ephemeral.volumeClaimTemplate.");
  }
}

}  // namespace

Status warn_of_obstacles(AdmissionRequest& request) {
  if (!request.context.by_client || !request.object || !request.subresource.empty()) return {};
  const auto& object = *request.object;
  const auto& view = request.view;
  // The volumes of a pod cannot be changed, and an object that is being deleted need not work.
  if (request.old &&
      (object.is<core::Pod>() ||
       !objects::metadata_of(request.kind, *request.old).deletionTimestamp.is_zero()))
    return {};
  if (object.is<networking::Ingress>()) {
    add_findings(request, examine_ingress(view, object.as<networking::Ingress>()));
  } else if (request.kind.group == routing::gateway_group && request.kind.plural == "gateways") {
    add_findings(request, examine_gateway(view, object.as<routing::Resource>()));
  } else if (object.is<core::Service>()) {
    add_findings(request, examine_service(view, object.as<core::Service>()));
  } else if (object.is<core::PersistentVolume>()) {
    add_findings(request, examine_volume(view, object.as<core::PersistentVolume>()));
  } else if (object.is<core::PersistentVolumeClaim>()) {
    const auto& claim = object.as<core::PersistentVolumeClaim>();
    if (claim.status.phase != "Bound") warn_of_claim(request, claim, "");
  } else if (object.is<apps::StatefulSet>()) {
    const auto& claims = object.as<apps::StatefulSet>().spec.volumeClaimTemplates;
    for (size_t i = 0; i < claims.size(); ++i)
      warn_of_claim(request, claims[i], item_path("spec", "volumeClaimTemplates", i) + ".");
  }
  each_pod_spec(object, [&](const core::PodSpec& spec, const std::string& path) {
    warn_of_pod_volumes(request, spec, path);
  });
  return {};
}

}  // namespace shoal::api
