#pragma once
// A worker holds no copies of pushed images, and has no credentials for the API. It reads the blobs
// that its pods need over its link. Its upstream checks each request, and gets the bytes from its
// own disk or from another replica.

#include "actors/cluster/context/cluster.hpp"
#include "node/base/sync/sync.hpp"
#include "node/runtime/images/cluster_images.hpp"
#include "schema/actor/blocking.hpp"

namespace shoal::images {

inline constexpr std::string_view images_target = "images";

// Returns the service of a replica for that target. The pool must outlive all requests.
cluster::WorkerService blob_service(std::shared_ptr<ClusterImages> images, BlockingPool& pool);

// The Sync `images` of a worker. It deletes the blobs that the runtime has imported.
node::SyncSpec downloads_sync(std::shared_ptr<ClusterImages> images);

}  // namespace shoal::images
