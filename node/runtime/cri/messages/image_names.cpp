#include "node/runtime/cri/messages/image_names.hpp"

#include <algorithm>

#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/codec/oci/name.hpp"

namespace shoal::runtime::cri {

bool is_hidden(const StoredImage& found, std::string_view asked) {
  // containerd lists a new image without its names for a moment.
  if (found.tags.empty() && found.digests.empty()) return asked != found.image.id;
  return std::ranges::any_of(found.tags,
                             [](const auto& tag) { return tag.starts_with(pushed_registry); });
}

std::string public_digest(std::string_view tag, const std::string& id_or_digest) {
  if (!tag.starts_with(pushed_registry)) return id_or_digest;
  return std::string(oci::digest_prefix).append(tag.substr(tag.rfind(':') + 1));
}

bool is_stock_sandbox_image(std::string_view text) {
  const auto name = oci::parse_name(text);
  return name.ok() && name->path == "pause" && name->digest.empty() &&
         std::ranges::count(split_at(name->registry, '.'), "k8s") > 0;
}

}  // namespace shoal::runtime::cri
