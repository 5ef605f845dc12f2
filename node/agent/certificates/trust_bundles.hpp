#pragma once
// Computes the file of a clusterTrustBundle volume source. Pure.

#include "schema/kinds/core/pod.hpp"
#include "storage/objects/view.hpp"

namespace shoal::agent {

// The prefix of all ClusterTrustBundles in the store.
inline constexpr std::string_view trust_bundles_prefix = "certificates.k8s.io/clustertrustbundles/";

bool uses_trust_bundles(const core::PodSpec& spec);

// Returns the certificates of the selected bundles in PEM format, without duplicates or comments.
// Returns not_found if no bundle matches and the source is not optional.
Result<std::string> trust_bundle_text(const objects::View& view,
                                      const core::ClusterTrustBundleProjection& source);

}  // namespace shoal::agent
