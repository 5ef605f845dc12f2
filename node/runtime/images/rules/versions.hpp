#pragma once
// Decides which pushed image a name refers to, and which versions are no longer needed. Pure.

#include "schema/codec/oci/manifest.hpp"
#include "schema/codec/oci/name.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "storage/objects/view.hpp"

namespace shoal::images {

using Version = objects::Typed<PushedImage>;

// Applies find_version() to the images of the view. Null: the name refers to a registry.
Version find_pushed(const objects::View& view, const std::string& namespace_,
                    const oci::Name& asked);

// Whether a pod on one of the nodes gets an image of the namespace `owner` that has this blob.
bool uses_blob(const objects::View& view, const std::vector<std::string>& nodes,
               const std::string& owner, const oci::Blob& blob);

// Returns the versions among `all` whose tag now refers to a newer version, and whose digest no pod
// or workload names. It reads the workloads only if there are such versions.
std::vector<Version> unused_versions(const objects::View& view, const std::vector<Version>& all);

}  // namespace shoal::images
