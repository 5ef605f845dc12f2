#pragma once
// Decides which pushed image a pod gets. The scheduler and the nodes must agree on it. Pure.

#include <tuple>

#include "schema/codec/oci/name.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::images {

// Of the versions with one name, the highest has the tag. A tag moves to a new version only when a
// node has all of it, so an interrupted push breaks nothing.
inline auto precedence(const PushedImage& image) {
  return std::tuple(!image.status.nodes.empty(), image.spec.sequence,
                    std::string_view(image.metadata.name));
}

// Returns an image of the pod's namespace, or else a shared one. Null: the name refers to a
// registry. `list(namespace)` returns the pointers to the images of a namespace.
template <class Pointer, class List>
Pointer find_version(const List& list, const std::string& namespace_, const oci::Name& asked) {
  Pointer best{};
  oci::Fit best_fit = oci::Fit::none;
  for (const std::string& owner : {namespace_, std::string(shared_namespace)}) {
    if (best || owner.empty()) continue;
    for (const Pointer& version : list(owner)) {
      const auto stored = oci::parse_name(version->spec.image);
      if (!stored.ok()) continue;
      if (asked.digest.empty() ? asked.tag != stored->tag : asked.digest != version->spec.digest)
        continue;
      const oci::Fit fit = oci::repository_fit(asked, *stored);
      if (fit == oci::Fit::none || fit < best_fit) continue;
      if (fit > best_fit || precedence(*version) > precedence(*best)) {
        best = version;
        best_fit = fit;
      }
    }
  }
  return best;
}

}  // namespace shoal::images
