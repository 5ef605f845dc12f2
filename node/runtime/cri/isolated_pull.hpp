#pragma once
// Pulls an image in a temporary containerd, which shares no content with the one of
// the node. See docs/decisions/0051-isolated-pulls.md. All functions block.

#include "node/runtime/cri/ctr.hpp"
#include "node/runtime/cri/messages/provenance.hpp"
#include "node/runtime/shim/host/files.hpp"

namespace shoal::runtime::cri {

struct IsolatedPull {
  CtrPull pull;
  std::string folder;           // on the file system of the images; only these pulls use it
  bool replaces_cri = false;    // ctr then gets containerd's environment, which may name a proxy
  uint64_t free_mib_min = 512;  // the pull fails as soon as the disk has less
};

// Removes what an earlier process has left of such pulls. Only the first call does anything.
void remove_old_pulls(const std::string& socket, const std::string& folder);

// Succeeds only if the registry delivers the configuration and all layers of this image.
Status prove_delivery(const CtrCall& call, const IsolatedPull& pull, const ImageParts& image);

}  // namespace shoal::runtime::cri
