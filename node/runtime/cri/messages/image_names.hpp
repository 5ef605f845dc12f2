#pragma once
// The names of the images that shoald itself gives to the runtime. Pure.

#include "node/runtime/cri/messages/responses.hpp"

namespace shoal::runtime::cri {

// The domain .invalid is reserved, so no real registry has this name.
inline constexpr std::string_view pushed_registry = "pushed.invalid/";
inline constexpr std::string_view short_pause_name = "shoal-pause:1";

inline std::string pushed_name(const std::string& id) {
  return std::string(pushed_registry) + id;
}

// Whether the image that the runtime has found must be hidden from a pod that asked for this name.
// The runtime also accepts the prefix of an id as a name, so a few guesses would find any image.
bool is_hidden(const StoredImage& found, std::string_view asked);

// Returns the imageID for the status of a container whose image has this tag. The id of a pushed
// image stays on the node, because a registry could name it; users see the digest of their push.
std::string public_digest(std::string_view tag, const std::string& id_or_digest);

// Whether this is a sandbox image of the Kubernetes project, which shoal-pause can replace.
bool is_stock_sandbox_image(std::string_view name);

}  // namespace shoal::runtime::cri
