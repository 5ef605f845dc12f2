#include "schema/kinds/kinds.hpp"

#include "schema/kinds/admission/admission.hpp"
#include "schema/kinds/admission/policy.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/kinds/apiregistration/apiregistration.hpp"
#include "schema/kinds/apps/apps.hpp"
#include "schema/kinds/apps/daemon_set.hpp"
#include "schema/kinds/apps/stateful_set.hpp"
#include "schema/kinds/authentication/authentication.hpp"
#include "schema/kinds/authorization/authorization.hpp"
#include "schema/kinds/authorization/review.hpp"
#include "schema/kinds/autoscaling/autoscaling.hpp"
#include "schema/kinds/autoscaling/autoscaling_v1.hpp"
#include "schema/kinds/autoscaling/autoscaling_v2.hpp"
#include "schema/kinds/batch/batch.hpp"
#include "schema/kinds/certificates/certificates.hpp"
#include "schema/kinds/chaos/fault.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/coordination/coordination.hpp"
#include "schema/kinds/core/component.hpp"
#include "schema/kinds/core/core.hpp"
#include "schema/kinds/core/persistent_volume.hpp"
#include "schema/kinds/core/quota.hpp"
#include "schema/kinds/core/replication.hpp"
#include "schema/kinds/discovery/discovery.hpp"
#include "schema/kinds/events/events.hpp"
#include "schema/kinds/external/controller.hpp"
#include "schema/kinds/flowcontrol/flowcontrol.hpp"
#include "schema/kinds/images/images.hpp"
#include "schema/kinds/live.hpp"
#include "schema/kinds/live_inspection.hpp"
#include "schema/kinds/networking/networking.hpp"
#include "schema/kinds/node/runtime_class.hpp"
#include "schema/kinds/policy/disruption.hpp"
#include "schema/kinds/rbac/rbac.hpp"
#include "schema/kinds/replicated/replicated.hpp"
#include "schema/kinds/resource/resource.hpp"
#include "schema/kinds/scheduling/scheduling.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "schema/kinds/storage/storage_migration.hpp"

namespace shoal {

namespace {

// In the order in which discovery prints them.
constexpr schema::Kind (*served[])() = {
    core::Binding::kind_row,
    core::ComponentStatus::kind_row,
    core::ConfigMap::kind_row,
    core::Endpoints::kind_row,
    core::Event::kind_row,
    core::LimitRange::kind_row,
    core::Namespace::kind_row,
    core::Node::kind_row,
    core::PersistentVolumeClaim::kind_row,
    core::PersistentVolume::kind_row,
    core::Pod::kind_row,
    core::PodTemplate::kind_row,
    core::ReplicationController::kind_row,
    core::ResourceQuota::kind_row,
    core::Secret::kind_row,
    core::ServiceAccount::kind_row,
    core::Service::kind_row,
    apiregistration::APIService::kind_row,
    apps::ControllerRevision::kind_row,
    apps::DaemonSet::kind_row,
    apps::Deployment::kind_row,
    apps::ReplicaSet::kind_row,
    apps::StatefulSet::kind_row,
    events::Event::kind_row,
    authentication::SelfSubjectReview::kind_row,
    authentication::TokenReview::kind_row,
    authorization::LocalSubjectAccessReview::kind_row,
    authorization::SelfSubjectAccessReview::kind_row,
    authorization::SelfSubjectRulesReview::kind_row,
    authorization::SubjectAccessReview::kind_row,
    autoscaling_v2::HorizontalPodAutoscaler::kind_row,
    autoscaling::HorizontalPodAutoscaler::kind_row,
    batch::CronJob::kind_row,
    batch::Job::kind_row,
    certificates::CertificateSigningRequest::kind_row,
    certificates::ClusterTrustBundle::kind_row,
    certificates::PodCertificateRequest::kind_row,
    networking::IngressClass::kind_row,
    networking::Ingress::kind_row,
    networking::IPAddress::kind_row,
    networking::NetworkPolicy::kind_row,
    networking::ServiceCIDR::kind_row,
    policy::PodDisruptionBudget::kind_row,
    rbac::ClusterRoleBinding::kind_row,
    rbac::ClusterRole::kind_row,
    rbac::RoleBinding::kind_row,
    rbac::Role::kind_row,
    storage::CSIDriver::kind_row,
    storage::CSINode::kind_row,
    storage::CSIStorageCapacity::kind_row,
    storage::StorageClass::kind_row,
    storage::VolumeAttachment::kind_row,
    storage::VolumeAttributesClass::kind_row,
    admissionregistration::MutatingAdmissionPolicy::kind_row,
    admissionregistration::MutatingAdmissionPolicyBinding::kind_row,
    admissionregistration::MutatingWebhookConfiguration::kind_row,
    admissionregistration::ValidatingAdmissionPolicy::kind_row,
    admissionregistration::ValidatingAdmissionPolicyBinding::kind_row,
    admissionregistration::ValidatingWebhookConfiguration::kind_row,
    apiextensions::CustomResourceDefinition::kind_row,
    scheduling::PriorityClass::kind_row,
    coordination::Lease::kind_row,
    runtime_class::RuntimeClass::kind_row,
    discovery::EndpointSlice::kind_row,
    resource::DeviceClass::kind_row,
    resource::DeviceTaintRule::kind_row,
    resource::ResourceClaim::kind_row,
    resource::ResourceClaimTemplate::kind_row,
    resource::ResourceSlice::kind_row,
    flowcontrol::FlowSchema::kind_row,
    flowcontrol::PriorityLevelConfiguration::kind_row,
    storagemigration::StorageVersionMigration::kind_row,
    live::Actor::kind_row,
    live::ActorTrace::kind_row,
    external::Controller::kind_row,
    live::Fault::kind_row,
    images::ImageConfig::kind_row,
    live::Peer::kind_row,
    images::PushedImage::kind_row,
    live::RaftStatus::kind_row,
    replicated::ReplicatedVolume::kind_row,
    replicated::StoragePool::kind_row,
    live::Timeline::kind_row,
};

std::vector<schema::Kind> read_rows() {
  std::vector<schema::Kind> rows;
  for (const auto row : served) rows.push_back(row());
  for (schema::Kind& kind : rows) {
    const Conversion* conversion = behaviour_of(kind).conversion;
    if (!conversion) continue;
    for (const schema::Kind& other : rows)
      if (other.structure == conversion->stored) kind.stored = &other;
  }
  return rows;
}

}  // namespace

std::span<const schema::Kind> kinds() {
  static const std::vector<schema::Kind> rows = read_rows();
  return rows;
}

bool is_stored(const schema::Kind& kind) {
  return !kind.stored && kind.verbs.find("watch") != std::string_view::npos;
}

const schema::Kind* find_kind(std::string_view group, std::string_view version,
                              std::string_view plural) {
  for (const schema::Kind& kind : kinds())
    if (kind.plural == plural && kind.group == group && kind.version == version) return &kind;
  return nullptr;
}

const schema::Kind* find_kind_by_name(std::string_view group, std::string_view version,
                                      std::string_view kind) {
  for (const schema::Kind& row : kinds())
    if (row.kind == kind && row.group == group && row.version == version) return &row;
  return nullptr;
}

const schema::Struct* subresource_type(const schema::Subresource& subresource) {
  if (subresource.verbs.empty()) return nullptr;
  if (const auto* kind =
          find_kind_by_name(subresource.group, subresource.version, subresource.kind))
    return kind->structure;
  // Kinds that are used only by subresources.
  struct Row {
    std::string_view group, kind;
    const schema::Struct* structure;
  };
  const Row others[] = {
      {"autoscaling", "Scale", &autoscaling::Scale::descriptor()},
      {"policy", "Eviction", &policy::Eviction::descriptor()},
      {"authentication.k8s.io", "TokenRequest", &authentication::TokenRequest::descriptor()},
  };
  for (const Row& row : others)
    if (row.group == subresource.group && row.kind == subresource.kind) return row.structure;
  return nullptr;
}

}  // namespace shoal
