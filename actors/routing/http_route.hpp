#pragma once
// Reads HTTPRoutes and GRPCRoutes, and finds the listeners that they attach to. Pure.

#include "actors/routing/hosts.hpp"

namespace shoal::routing {

struct HttpRoute {
  // A rule with anything that is unsupported has no backends, so that requests cannot bypass a
  // filter. An invalid regular expression accepts any value of a header or query parameter, and
  // any path that begins like the expression.
  Route rules;
  size_t supported_rules = 0;
  Problem unsupported, unresolved;  // the first of each
};
HttpRoute read_http_route(const objects::View& view, const json::Value& spec,
                          const std::string& namespace_, Patterns& patterns,
                          const RouteKind& kind = http_routes);

// A parentRef that names a Gateway of shoal. Its pointers point into the Hosts.
struct Parent {
  json::Value reference;
  const Gateway* gateway = nullptr;
  // Each listener has the route's host names that overlap with its own host name; "": any.
  std::vector<std::pair<const Listener*, std::vector<std::string>>> listeners;
  Problem rejected;
};
std::vector<Parent> parents_of(const objects::View& view, const Hosts& hosts,
                               const json::Value& spec, const std::string& namespace_,
                               const RouteKind& kind);

}  // namespace shoal::routing
