#pragma once
// Decides whether a pull may have taken a part of its image from a private image on the node,
// instead of from its registry; see docs/internals/images.md. Pure; accepts any input.

#include <optional>
#include <set>
#include <vector>

#include "schema/codec/oci/name.hpp"

namespace shoal::runtime::cri {

// The digests by which containerd reuses the content of an image.
struct ImageParts {
  std::string id;                   // of its configuration
  std::vector<std::string> layers;  // their diff IDs

  std::string chain_id() const;  // names the snapshot with all layers; empty without layers
};

// Returns the registry without its port.
std::string host_of(const std::string& registry);

struct Provenance {
  // The parts of the images on the node that the pull's login may use, and of private ones.
  std::set<std::string> usable = {}, foreign = {};
  // The registries, with their ports, from which the node has ever pulled with a login.
  std::set<std::string> login_registries = {};
  bool labels_are_reliable = true;

  void add(const ImageParts& image, bool is_usable);
  // Returns filters for `ctr content ls`. If each of them matches a blob, the image needs no
  // isolated pull (prove_delivery()). Returns nothing if it needs one in any case. `name` is the
  // full name that was pulled. containerd must do the matching: a registry can forge any line of a
  // printed list of labels.
  std::optional<std::set<std::string>> required_blobs(const ImageParts& image,
                                                      const oci::Name& name) const;
};

}  // namespace shoal::runtime::cri
