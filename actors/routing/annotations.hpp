#pragma once
// Reads the annotations that ingress-nginx defines for an Ingress. Each one takes effect, is known
// to be harmless, or closes the routes, which then refuse all requests. An unknown annotation may
// restrict access, so it closes them, too. Pure.

#include "actors/routing/route.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::routing {

struct Annotations {
  Rule rule;  // what all rules of the Ingress have in common; no matches and no backends
  bool http2 = false, tls = false;  // for its backends
  std::string rewrite_target;       // empty: none
  std::string app_root;             // empty: none
  bool regular_expressions = false;
  bool canary = false;
  bool closes_hosts = false;  // ingress-nginx applies the restriction to all Ingresses of a host
  std::vector<std::string> ignored;         // the keys of annotations without an effect
  std::vector<std::string> closed_because;  // each begins with "the annotation"
};

Annotations read_annotations(const meta::ObjectMeta& ingress);

// Whether the Ingress has an annotation of another ingress controller. It looks only at the keys.
bool has_controller_annotations(const meta::ObjectMeta& ingress);

}  // namespace shoal::routing
