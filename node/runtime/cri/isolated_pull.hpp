#pragma once
// Pulls an image in a temporary containerd, which shares neither content nor locks with the one of
// the node. See docs/decisions/0051-isolated-pulls.md. All functions block.

#include <memory>

#include "node/runtime/cri/ctr.hpp"
#include "node/runtime/cri/messages/provenance.hpp"
#include "node/runtime/host/files.hpp"

namespace shoal::runtime::cri {

struct IsolatedPull {
  CtrPull pull;
  std::string folder;  // on the file system of the images; only these pulls use it
};

// Succeeds only if the registry delivers the configuration and all layers of this image.
Status prove_delivery(const CtrCall& call, const IsolatedPull& pull, const ImageParts& image);

// Returns an archive of the image, as a file without a name.
Result<std::shared_ptr<shim::Fd>> pull_to_archive(const CtrCall& call, const IsolatedPull& pull);

}  // namespace shoal::runtime::cri
