#include "actors/api/rest/write_step_parts.hpp"

#include "actors/api/access/request/errors.hpp"
#include "schema/base/contains.hpp"
#include "schema/kinds/common/meta.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "storage/objects/codec.hpp"

namespace shoal::api {
namespace {

constexpr std::string_view strict_kinds[] = {"APIService",
                                             "CSIDriver",
                                             "CSINode",
                                             "CSIStorageCapacity",
                                             "ClusterTrustBundle",
                                             "CustomResourceDefinition",
                                             "DeviceTaintRule",
                                             "Lease",
                                             "MutatingAdmissionPolicy",
                                             "MutatingAdmissionPolicyBinding",
                                             "MutatingWebhookConfiguration",
                                             "PodCertificateRequest",
                                             "PodDisruptionBudget",
                                             "RuntimeClass",
                                             "StorageVersionMigration",
                                             "ValidatingAdmissionPolicy",
                                             "ValidatingAdmissionPolicyBinding",
                                             "ValidatingWebhookConfiguration",
                                             "VolumeAttachment"};

}  // namespace

Status check_version_given(const objects::View& view, const schema::Kind& kind,
                           const std::string& namespace_, const std::string& name,
                           const schema::Box& next) {
  const auto& asked = objects::metadata_of(kind, next);
  const bool strict = custom::as_custom(kind) || contains(strict_kinds, kind.kind);
  if (!strict || (!asked.resourceVersion.empty() && asked.resourceVersion != "0")) return {};
  const auto existing = view.get(kind, namespace_, name);
  // Errors about the object itself come first.
  if (!existing || asked.name != name) return {};
  if (kind.namespaced && !asked.namespace_.empty() && asked.namespace_ != namespace_) return {};
  if (!asked.uid.empty() && asked.uid != objects::metadata_of(kind, *existing).uid) return {};
  const std::string plural(kind.plural);
  return invalid(
      {std::string(kind.group), plural, plural}, name,
      {field_invalid("metadata.resourceVersion", "0", "must be specified for an update")});
}

}  // namespace shoal::api
