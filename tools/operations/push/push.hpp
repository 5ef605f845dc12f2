#pragma once
// Sends the images of an archive to a cluster, and waits until they would survive the loss of a
// node. A push that fails or is interrupted can be repeated.

#include "schema/kinds/images/image_constants.hpp"
#include "storage/objects/view.hpp"
#include "tools/operations/push/cluster_api.hpp"
#include "tools/operations/push/contents.hpp"

namespace shoal::push {

struct Archive {
  ArchiveFile file;
  Contents contents;
};

// Reads and checks a whole archive. `name` replaces the name of its image, unless it is empty.
Result<Archive> read_archive(const std::string& path, const std::string& name);

// Returns a view with the PushedImages of a namespace, or of all if that is empty.
Result<objects::View> pushed_images(const ClusterApi& api, const std::string& namespace_);

struct Pushed {
  std::vector<images::PushedImage> objects;  // one for each image, with its status
  uint64_t sent_bytes = 0;
};
Result<Pushed> push_archive(const ClusterApi& api, const Archive& archive,
                            const std::string& namespace_);

}  // namespace shoal::push
