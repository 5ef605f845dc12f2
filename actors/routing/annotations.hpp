#pragma once
// Reads the annotations that ingress-nginx defines for an Ingress. Each one takes effect, is known
// to be harmless, or closes the routes, which then refuse all requests. An unknown annotation may
// restrict access, so it closes them, too. Pure.

#include "actors/routing/route.hpp"
#include "schema/kinds/common/meta.hpp"

namespace shoal::routing {

// The predecessor of ingressClassName. It takes precedence.
inline constexpr std::string_view class_annotation = "kubernetes.io/ingress.class";

struct ClosingAnnotation {
  std::string key;
  std::string why;  // "must be a path"
};

struct Annotations {
  Rule rule;  // what all rules of the Ingress have in common; no matches and no backends
  bool http2 = false, tls = false;  // for its backends
  std::string rewrite_target;       // empty: none
  std::string app_root;             // empty: none
  bool regular_expressions = false;
  bool canary = false;
  std::string canary_key;     // the annotation that has set `canary`
  bool closes_hosts = false;  // ingress-nginx applies the restriction to all Ingresses of a host
  std::vector<std::string> ignored;  // the keys of annotations without an effect
  std::vector<ClosingAnnotation> closed_because;
};

Annotations read_annotations(const meta::ObjectMeta& ingress);

// For an ignored annotation that would change where requests go: returns what to use instead, such
// as "a URLRewrite filter". Returns an empty text for other ignored annotations.
std::string_view replacement_for(std::string_view key, std::string_view value);

// Whether the Ingress has an annotation of another ingress controller. It looks only at the keys.
bool has_controller_annotations(const meta::ObjectMeta& ingress);

}  // namespace shoal::routing
