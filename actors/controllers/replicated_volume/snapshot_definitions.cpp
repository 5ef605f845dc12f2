// The CustomResourceDefinitions of snapshot.storage.k8s.io/v1. The standard ones can replace them.

#include "actors/controllers/replicated_volume/parts.hpp"
#include "schema/base/check.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/apiextensions/apiextensions.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::controllers::replicated_volume {
namespace {

using Definition = apiextensions::CustomResourceDefinition;

constexpr const char* snapshot_version = R"(
subresources: {status: {}}
additionalPrinterColumns:
- {name: ReadyToUse, type: boolean, jsonPath: .status.readyToUse}
- {name: SourcePVC, type: string, jsonPath: .spec.source.persistentVolumeClaimName}
- {name: RestoreSize, type: string, jsonPath: .status.restoreSize}
- {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
schema:
  openAPIV3Schema:
    type: object
    description: A copy of a claim at one instant. New claims can name it as their dataSource.
    required: [spec]
    properties:
      spec:
        type: object
        required: [source]
        properties:
          volumeSnapshotClassName: {type: string}
          source:
            type: object
            minProperties: 1
            maxProperties: 1
            x-kubernetes-validations: [{rule: self == oldSelf, message: cannot be changed}]
            properties:
              persistentVolumeClaimName: {type: string}
              volumeSnapshotContentName: {type: string}
      status: {type: object, x-kubernetes-preserve-unknown-fields: true}
)";

constexpr const char* content_version = R"(
subresources: {status: {}}
schema:
  openAPIV3Schema:
    type: object
    description: The data of a VolumeSnapshot.
    required: [spec]
    properties:
      spec:
        type: object
        required: [driver, deletionPolicy, source, volumeSnapshotRef]
        properties:
          driver: {type: string}
          deletionPolicy: {type: string, enum: [Delete, Retain]}
          sourceVolumeMode: {type: string}
          volumeSnapshotClassName: {type: string}
          volumeSnapshotRef: {type: object, additionalProperties: {type: string}}
          source:
            type: object
            minProperties: 1
            maxProperties: 1
            x-kubernetes-validations: [{rule: self == oldSelf, message: cannot be changed}]
            properties: {volumeHandle: {type: string}, snapshotHandle: {type: string}}
      status: {type: object, x-kubernetes-preserve-unknown-fields: true}
)";

constexpr const char* class_version = R"(
schema:
  openAPIV3Schema:
    type: object
    description: Names the driver of VolumeSnapshots, and says whether their data outlives them.
    required: [driver, deletionPolicy]
    properties:
      driver: {type: string}
      deletionPolicy: {type: string, enum: [Delete, Retain]}
      parameters: {type: object, additionalProperties: {type: string}}
)";

}  // namespace

Plan plan_snapshot_definitions(const View& view) {
  const std::tuple<const char*, std::string, const char*, const char*> rows[] = {
      {"VolumeSnapshot", "volumesnapshots", "Namespaced", snapshot_version},
      {"VolumeSnapshotContent", "volumesnapshotcontents", "Cluster", content_version},
      {"VolumeSnapshotClass", "volumesnapshotclasses", "Cluster", class_version}};
  Plan plan;
  for (const auto& [kind, plural, scope, text] : rows) {
    Definition made;
    made.metadata.name = plural + "." + snapshot_group;
    if (view.get<Definition>("", made.metadata.name)) continue;
    made.metadata.annotations["api-approved.kubernetes.io"] = "unapproved, installed by shoal";
    made.spec.group = snapshot_group;
    made.spec.scope = scope;
    made.spec.names.kind = kind;
    made.spec.names.plural = plural;
    auto& version = made.spec.versions.emplace_back();
    const Status read =
        schema::decode_json_tree(*yaml::parse(text), version.descriptor(), &version);
    SHOAL_CHECK(read.ok(), "a built-in definition is malformed");
    version.name = "v1";
    version.served = version.storage = true;
    plan.units.push_back(objects::unit_of(objects::create_of(std::move(made)), "define " + plural));
  }
  return plan;
}

}  // namespace shoal::controllers::replicated_volume
