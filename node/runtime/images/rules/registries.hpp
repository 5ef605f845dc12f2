#pragma once
// Reads the cluster's ImageConfig. Pure.

#include "node/runtime/image_source.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "storage/objects/view.hpp"

namespace shoal::images {

// Returns how many bytes the blobs of one namespace may take on a node.
uint64_t namespace_limit(const objects::View& view);

// Returns the hosts that have an image with this full name, and the logins of the pod and of the
// cluster for each of them.
runtime::PullPlan plan_pull(const objects::View& view, const runtime::ImageRequest& request,
                            const oci::Name& name);

}  // namespace shoal::images
