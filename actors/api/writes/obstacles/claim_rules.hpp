#pragma once
// The class of a claim, and what the built-in provisioners cannot give it. Pure.

#include <string>
#include <vector>

#include "schema/kinds/core/persistent_volume.hpp"

namespace shoal::storage {
struct StorageClass;
}

namespace shoal::api {

inline constexpr std::string_view local_path_driver = "local-path.shoal.dev";
// The annotation of a claim with the scheduler's choice.
inline constexpr std::string_view selected_node_key = "volume.kubernetes.io/selected-node";
// The predecessor of storageClassName. It takes precedence.
inline constexpr std::string_view storage_class_key = "volume.beta.kubernetes.io/storage-class";

std::string storage_class_of(const core::PersistentVolumeClaim& claim);
std::string storage_class_of(const core::PersistentVolume& volume);
// Such a claim gets the default class. An empty name asks for a volume without a class instead.
bool names_no_class(const core::PersistentVolumeClaim& claim);

struct ClaimFeature {
  std::string_view field;  // of the claim's spec; empty: the class asks for the feature
  std::string name;        // "ReadWriteMany", "selectors"
};
// Returns nothing if the provisioner of the class is not built in.
std::vector<ClaimFeature> unsupported_features(const core::PersistentVolumeClaim& claim,
                                               const storage::StorageClass& storage_class);

}  // namespace shoal::api
