#pragma once
// Serves the blobs of this node at
//
//   /apis/shoal.dev/v1alpha1/namespaces/NAMESPACE/imageblobs/DIGEST?size=BYTES&offset=BYTES
//
// PUT appends its body if the offset is right, and answers with the number of bytes that the node
// has. GET returns up to 2 MiB of a complete blob; with check=1, the node first deletes the blob if
// it is damaged. RBAC knows these requests as `update` and `get` of the resource imageblobs.

#include "actors/api/server/extensions.hpp"
#include "node/runtime/images/cluster_images.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal::images {

// Passes all other requests on to `others`. The pool must outlive all requests.
std::shared_ptr<api::Extensions> with_blob_api(std::shared_ptr<api::Extensions> others,
                                               std::shared_ptr<ClusterImages> images,
                                               BlockingPool& pool);

}  // namespace shoal::images
