#pragma once
// Decides which nodes store a pushed image. All nodes compute the same result. Pure.

#include <set>

#include "schema/base/ids.hpp"
#include "schema/kinds/images/image_constants.hpp"

namespace shoal::images {

struct ImageNodes {
  std::set<NodeName> members;      // also dead ones, but no workers: they hold no copies
  std::vector<NodeName> replicas;  // the live nodes with a replica that can store images
};

// Returns the nodes that should have a copy, best first. The versions of a repository have the same
// order, so that they share their layers. Nodes that report a problem stay in the list and keep
// trying, but do not count.
std::vector<NodeName> holders_of(const PushedImage& image, const ImageNodes& nodes);

enum class CopyAction : uint8_t {
  hold,  // gets a copy and keeps it
  keep,  // keeps what it has, because some holders lack a copy
  drop,
};
CopyAction copy_action_of(const NodeName& node, const PushedImage& image, const ImageNodes& nodes);

// Returns the status with the report of one node, and without nodes that were removed.
PushedImageStatus with_report(PushedImageStatus status, const NodeName& node, bool has_copy,
                              const std::string& problem, const ImageNodes& nodes);

// Returns the nodes that `asking` should ask for the blobs of an image, in order.
inline constexpr size_t sources_max = 16;
std::vector<NodeName> sources_of(const PushedImage& image, const NodeName& asking,
                                 const ImageNodes& nodes);

}  // namespace shoal::images
