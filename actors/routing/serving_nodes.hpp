#pragma once
// The nodes that serve Ingresses and Gateways. A worker never does, whichever labels it gives its
// Nodes. Pure.

#include <optional>
#include <set>

#include "actors/cluster/rules/node_addresses.hpp"
#include "storage/objects/view.hpp"

namespace shoal::routing {

// Get it with View::derived().
struct ServingNodes {
  static constexpr std::string_view sources[] = {"/nodes/", "shoal.dev/members/"};
  static ServingNodes derive(const objects::View& view);
  bool exist = false;
  std::vector<std::string> addresses;  // the internal ones of up to 32 ready nodes
  std::vector<std::string> names;      // of those, in the same order
  std::vector<std::string> published;  // the addresses of those nodes that clients get
  std::set<std::string> labels;        // the ingress labels of those nodes
};

// Returns nothing if the Node is null or does not serve, and no address if it is not ready.
std::optional<cluster::NodeAddresses> serving_address(const objects::BoxPtr& node);
// See node_label.hpp. Empty if the Node is null.
std::set<std::string> ingress_labels(const objects::BoxPtr& node);

}  // namespace shoal::routing
