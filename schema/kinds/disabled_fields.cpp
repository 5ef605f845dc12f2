#include "schema/kinds/disabled_fields.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "schema/kinds/core/probe.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/element_access.hpp"

namespace shoal {
namespace {

using schema::Field;
using schema::Struct;

struct Disabled {
  std::string_view type, field;
};

constexpr Disabled disabled[] = {
    {"CSINodeStatus", "storageHealth"},                       // CSIVolumeHealth
    {"ClusterTrustBundleProjection", "user"},                 // AtomicWriteVolumeUserFields
    {"ConfigMapVolumeSource", "defaultUser"},                 // AtomicWriteVolumeUserFields
    {"Device", "nodeAllocatableResources"},                   // DRANodeAllocatableResources
    {"DeviceAttribute", "bools"},                             // DRAListTypeAttributes
    {"DeviceAttribute", "ints"},                              // DRAListTypeAttributes
    {"DeviceAttribute", "strings"},                           // DRAListTypeAttributes
    {"DeviceAttribute", "versions"},                          // DRAListTypeAttributes
    {"DeviceCounterConsumption", "compatibilityGroups"},      // DRADeviceCompatibilityGroups
    {"DeviceRequestAllocationResult", "skipNodeOperations"},  // DRAOptionalNodeOperations
    {"DeviceSubRequest", "derivedAttributes"},                // DRADerivedAttributes
    {"DownwardAPIVolumeFile", "user"},                        // AtomicWriteVolumeUserFields
    {"DownwardAPIVolumeSource", "defaultUser"},               // AtomicWriteVolumeUserFields
    {"EmptyDirVolumeSource", "mode"},                         // EmptyDirVolumeMode
    {"ExactDeviceRequest", "derivedAttributes"},              // DRADerivedAttributes
    {"GRPCAction", "mode"},                                   // GRPCContainerProbeTLS
    {"HTTPGetAction", "protocol"},                            // H2CContainerProbe
    {"JobSpec", "scheduling"},                                // WorkloadWithJob
    {"KeyToPath", "user"},                                    // AtomicWriteVolumeUserFields
    {"LeaseSpec", "preferredHolder"},                         // CoordinatedLeaderElection
    {"LeaseSpec", "strategy"},                                // CoordinatedLeaderElection
    {"Lifecycle", "stopSignal"},                              // ContainerStopSignals
    {"NodeSpec", "configSource"},         // DynamicKubeletConfig, which has been removed
    {"NodeSpec", "podPreemptionPolicy"},  // InPlacePodVerticalScalingSchedulerPreemption
    {"NodeStatus", "config"},             // DynamicKubeletConfig
    {"PersistentVolumeClaimStatus", "healthStatus"},        // CSIVolumeHealth
    {"PodCertificateProjection", "user"},                   // AtomicWriteVolumeUserFields
    {"PodSpec", "evictionResponders"},                      // EvictionRequestAPI
    {"PodSpec", "schedulingGroup"},                         // GenericWorkload
    {"PodStatus", "nodeAllocatableResourceClaimStatuses"},  // DRANodeAllocatableResources
    {"PodStatus", "volumeHealth"},                          // CSIVolumeHealth
    {"ProjectedVolumeSource", "defaultUser"},               // AtomicWriteVolumeUserFields
    {"ResourceSliceSpec", "partitionTypeAttribute"},        // DRAPartitionableDevicesType
    {"ResourceSliceSpec", "skipNodeOperations"},            // DRAOptionalNodeOperations
    {"SecretVolumeSource", "defaultUser"},                  // AtomicWriteVolumeUserFields
    {"ServiceAccountTokenProjection", "user"},              // AtomicWriteVolumeUserFields
    {"VolumeMount", "bindMountOptions"},                    // VolumeBindMountOptions
    {"VolumeMountStatus", "volumeStatus"},                  // ImageVolumeWithDigest
};

// The types that have such fields, or that contain others which do. Most types are not among them,
// so that a walk through an object skips most of it.
class DisabledFieldIndex {
 public:
  struct Row {
    std::vector<const Field*> off;
    std::vector<const Field*> inner;  // structs with such fields
  };

  DisabledFieldIndex() {
    for (const schema::Kind& kind : kinds()) visit(*kind.structure);
  }
  // Returns nullptr if nothing has to be cleared in values of the type.
  const Row* find(const Struct& type) const {
    const auto found = rows_.find(&type);
    const bool none =
        found == rows_.end() || (found->second.off.empty() && found->second.inner.empty());
    return none ? nullptr : &found->second;
  }

 private:
  // Returns whether the type is affected. A type that contains itself counts as not affected while
  // it is visited.
  bool visit(const Struct& type) {
    const auto [place, added] = rows_.try_emplace(&type);
    Row& row = place->second;  // stays valid when others are added
    if (!added) return !row.off.empty() || !row.inner.empty();
    for (const Field& field : type.fields) {
      if (field.name == "volumeClaimTemplates") continue;  // Kubernetes stores them as they are
      const bool off = std::ranges::any_of(disabled, [&](const Disabled& one) {
        return one.type == type.name && one.field == field.name;
      });
      if (off)
        row.off.push_back(&field);
      else if (field.type == schema::Type::structure && visit(*field.structure))
        row.inner.push_back(&field);
    }
    return !row.off.empty() || !row.inner.empty();
  }

  std::map<const Struct*, Row> rows_;
};

// A lifecycle is dropped as a whole if nothing would be left of it.
bool has_only_signal(const Field& field, const void* held) {
  if (schema::count(field, held) == 0) return false;
  const auto& lifecycle = schema::element_as<core::Lifecycle>(schema::element_at(field, held, 0));
  return lifecycle.stopSignal && !lifecycle.postStart && !lifecycle.preStop;
}

void drop(const DisabledFieldIndex& affected, const Struct& type, void* value) {
  const DisabledFieldIndex::Row* row = affected.find(type);
  if (!row) return;
  for (const Field* field : row->off) schema::clear_member(*field, schema::member(*field, value));
  for (const Field* field : row->inner) {
    void* held = schema::member(*field, value);
    if (field->name == "lifecycle" && has_only_signal(*field, held))
      schema::clear_member(*field, held);
    for (size_t i = 0; i < schema::count(*field, held); ++i)
      drop(affected, *field->structure, schema::element_at(*field, held, i));
  }
}

}  // namespace

void drop_disabled_fields(const Struct& type, void* value) {
  static const DisabledFieldIndex affected;
  drop(affected, type, value);
}

}  // namespace shoal
