#pragma once
// Warnings about pods and pod templates that are valid but may not do what clients expect. Pure.

#include "schema/kinds/common/behaviour.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal {

// `path` is where the pod or the template is: empty, or "spec.template".
void warn_of_pod(const meta::ObjectMeta& metadata, const core::PodSpec& spec,
                 const std::string& path, std::vector<std::string>& warnings);

// Warns about labels that nodes no longer have.
void warn_of_node_selector(const core::NodeSelector& selector, const std::string& path,
                           std::vector<std::string>& warnings);
// Returns what to use in place of an outdated label of nodes, or an empty text.
std::string_view node_label_advice(std::string_view label);

void warn_of_claim_spec(const core::PersistentVolumeClaimSpec& spec, const std::string& path,
                        std::vector<std::string>& warnings);

// volume_warnings.cpp: warns about files of a volume that hide each other.
void warn_of_overlaps(const core::Volume& volume, std::vector<std::string>& warnings);

// For kinds that create pods from `spec.template`.
template <class Kind>
void warn_of_template(const schema::Box& object, std::vector<std::string>& warnings) {
  const auto& pods = object.as<Kind>().spec.template_;
  warn_of_pod(pods.metadata, pods.spec, "spec.template", warnings);
}

// Warns about drivers that Kubernetes has removed. `Source` is a volume of a pod or the spec of a
// PersistentVolume.
template <class Source>
void warn_of_drivers(const Source& source, const std::string& path,
                     std::vector<std::string>& warnings) {
  constexpr bool of_pod = std::is_same_v<Source, core::Volume>;
  const auto warn = [&](bool used, const char* field, const char* deprecated, const char* gone) {
    if (used)
      warnings.push_back(path + field + ": deprecated in v1." + deprecated +
                         ", non-functional in v1." + gone + "+");
  };
  warn(source.photonPersistentDisk.has_value(), ".photonPersistentDisk", "11", "16");
  warn(source.scaleIO.has_value(), ".scaleIO", "16", "22");
  warn(of_pod && source.flocker.has_value(), ".flocker", "22", "25");
  warn(source.storageos.has_value(), ".storageOS", "22", "25");
  warn(of_pod && source.quobyte.has_value(), ".quobyte", "22", "25");
  warn(source.glusterfs.has_value(), ".glusterfs", "25", "26");
  warn(source.cephfs.has_value(), ".cephfs", "28", "31");
  warn(source.rbd.has_value(), ".rbd", "28", "31");
}

}  // namespace shoal
