#pragma once
// Names that the API server and the controller of CustomResourceDefinitions share.

#include <string_view>

namespace shoal {

// Keeps a definition until all objects of its kind have been deleted.
inline constexpr std::string_view definition_finalizer =
    "customresourcecleanup.apiextensions.k8s.io";

}  // namespace shoal
