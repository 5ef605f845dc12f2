#include "actors/controllers/table/controllers.hpp"

#include "actors/controllers/attach_detach/attach_detach.hpp"
#include "actors/controllers/autoscaler/autoscaler.hpp"
#include "actors/controllers/certificate/certificate.hpp"
#include "actors/controllers/cronjob/cronjob.hpp"
#include "actors/controllers/custom_resource/custom_resource.hpp"
#include "actors/controllers/daemonset/daemonset.hpp"
#include "actors/controllers/deployment/deployment.hpp"
#include "actors/controllers/device_taint/device_taint.hpp"
#include "actors/controllers/disruption/disruption.hpp"
#include "actors/controllers/endpoint_slice/endpoint_slice.hpp"
#include "actors/controllers/endpoint_slice/endpoints.hpp"
#include "actors/controllers/endpoint_slice/slice_mirror.hpp"
#include "actors/controllers/flow_schema/flow_schema.hpp"
#include "actors/controllers/garbage_collector/garbage_collector.hpp"
#include "actors/controllers/ingress/gateway.hpp"
#include "actors/controllers/ingress/ingress.hpp"
#include "actors/controllers/job/job.hpp"
#include "actors/controllers/job/orphan_pods.hpp"
#include "actors/controllers/load_balancer/load_balancer.hpp"
#include "actors/controllers/namespace/api_only_namespace.hpp"
#include "actors/controllers/namespace/namespace_controller.hpp"
#include "actors/controllers/node_lifecycle/node_lifecycle.hpp"
#include "actors/controllers/persistent_volume/binder.hpp"
#include "actors/controllers/persistent_volume/ephemeral_volume.hpp"
#include "actors/controllers/persistent_volume/local_path.hpp"
#include "actors/controllers/pod_garbage/pod_garbage.hpp"
#include "actors/controllers/public_row/public_row.hpp"
#include "actors/controllers/replicaset/replicaset.hpp"
#include "actors/controllers/replicated_volume/replicated_volume.hpp"
#include "actors/controllers/replicated_volume/volume_snapshot.hpp"
#include "actors/controllers/resource_claim/resource_claim.hpp"
#include "actors/controllers/resource_quota/resource_quota.hpp"
#include "actors/controllers/role_aggregation/role_aggregation.hpp"
#include "actors/controllers/service_account/service_account.hpp"
#include "actors/controllers/service_cidr/service_cidr.hpp"
#include "actors/controllers/statefulset/statefulset.hpp"
#include "actors/controllers/storage_migration/storage_migration.hpp"
#include "actors/controllers/token_secret/token_secret.hpp"
#include "actors/controllers/volume_protection/volume_protection.hpp"
#include "schema/kinds/core/lease_bound.hpp"

namespace shoal::controllers {
namespace {

struct LeaseBoundSetController : StatefulSetController {
  static objects::Plan reconcile(const Observed& observed, const Inputs& inputs) {
    auto plan = StatefulSetController::reconcile(observed, inputs);
    const std::string key(core::lease_bound_annotation);
    for (auto& unit : plan.units) {
      for (auto& operation : unit.operations) {
        if (operation.verb != objects::Operation::Verb::create || !operation.object.is<core::Pod>())
          continue;
        auto& annotations = operation.object.as<core::Pod>().metadata.annotations;
        if (!annotations.contains(key)) annotations[key] = "true";
      }
    }
    return plan;
  }
};

}  // namespace

std::span<const ControllerRow> all_controllers() {
  static const std::vector<ControllerRow> rows = {
      // One row on each line, so that additions can be merged.
      // clang-format off
      row<AttachDetachController>(),
      row<AttributesClassProtectionController>(),
      row<AutoscalerController>(),
      row<CertificateController>(),
      row<ClaimProtectionController>(),
      row<CronJobController>(),
      row<CustomResourceController>(),
      row<DaemonSetController>(),
      row<DeploymentController>(),
      row<DeviceTaintController>(),
      row<DisruptionController>(),
      row<EndpointsController>(),
      row<EndpointSliceController>(),
      row<EndpointSliceMirror>(),
      row<EphemeralVolumeController>(),
      public_row<FlowSchemaController>(),
      row<GarbageCollector>(),
      row<GatewayController>(),
      row<IngressController>(),
      row<JobController>(),
      row<LoadBalancerController>(),
      row<LocalPathProvisioner>(),
      row<NamespaceController>(),
      row<NodeLifecycleController>(),
      row<OrphanPodController>(),
      row<PodGarbageController>(),
      row<ReplicaSetController>(),
      row<ReplicatedVolumeController>(),
      row<ReplicationController>(),
      row<ResourceClaimController>(),
      row<ResourceClaimTemplateController>(),
      row<ResourceQuotaController>(),
      public_row<RoleAggregationController>(),
      row<RootCertificatePublisher>(),
      row<ServiceAccountController>(),
      row<ServiceCidrController>(),
      row<StatefulSetController>(),
      row<StorageMigrationController>(),
      row<TokenSecretController>(),
      row<VolumeBinder>(),
      row<VolumeProtectionController>(),
      row<VolumeSnapshotController>(),
      // clang-format on
  };
  return rows;
}

std::span<const ControllerRow> controllers_with_lease_bound_sets() {
  static const auto rows = [] {
    std::vector<ControllerRow> all(all_controllers().begin(), all_controllers().end());
    for (auto& each : all)
      if (each.name == StatefulSetController::name) each = row<LeaseBoundSetController>();
    return all;
  }();
  return rows;
}

std::span<const ControllerRow> api_controllers() {
  static const std::vector<ControllerRow> rows = {row<CustomResourceController>(),
                                                  public_row<FlowSchemaController>(),
                                                  row<ApiOnlyNamespaceController>()};
  return rows;
}

const ControllerRow* find_controller(std::string_view name) {
  for (const auto& row : all_controllers()) {
    if (row.name == name) return &row;
  }
  return nullptr;
}

}  // namespace shoal::controllers
