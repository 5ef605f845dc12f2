#pragma once
// The Sync `images` keeps this node's copies of pushed images: it fetches those that the node
// should hold, reports them in their status, and deletes the blobs and versions that nobody needs.

#include "node/base/sync/sync.hpp"
#include "node/base/sync/writer.hpp"
#include "node/runtime/images/cluster_images.hpp"

namespace shoal::images {

node::SyncSpec copies_sync(std::shared_ptr<ClusterImages> images, node::WriterSetup writer);

}  // namespace shoal::images
