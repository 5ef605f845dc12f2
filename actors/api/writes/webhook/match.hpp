#pragma once
// Decides whether the rules of webhooks and admission policies select a request. Pure.

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "schema/model/descriptor/descriptor.hpp"

namespace shoal::webhook {

// A request as rules see it.
struct Target {
  std::string_view operation;  // CREATE, UPDATE, DELETE or CONNECT
  std::string_view group, version, plural, subresource;
  std::string_view namespace_;  // of a Namespace: its own name; empty for cluster-scoped objects
};

inline bool is_namespace(const Target& target) {
  return target.group.empty() && target.plural == "namespaces";
}

namespace detail {

inline bool lists(const std::vector<std::string>& list, std::string_view value) {
  return std::ranges::any_of(list, [&](const auto& each) { return each == "*" || each == value; });
}

// `resource` is pods, pods/log, pods/*, */scale, * or */*.
inline bool names(std::string_view resource, const Target& target) {
  const size_t slash = resource.find('/');
  const auto plural = resource.substr(0, slash);
  const auto part =
      slash == std::string_view::npos ? std::string_view() : resource.substr(slash + 1);
  return (plural == "*" || plural == target.plural) && (part == "*" || part == target.subresource);
}

}  // namespace detail

// Whether a rule selects the request, or would select it in another version of the API. Webhooks
// and policies have their own types for rules.
template <class Rule>
bool selects_some_version(const Rule& rule, const Target& target) {
  const bool in_cluster = target.namespace_.empty() || is_namespace(target);
  if (rule.scope == "Namespaced" && in_cluster) return false;
  if (rule.scope == "Cluster" && !in_cluster) return false;
  return detail::lists(rule.operations, target.operation) &&
         std::ranges::any_of(rule.resources,
                             [&](const auto& resource) { return detail::names(resource, target); });
}

template <class Rule>
bool selects(const Rule& rule, const Target& target) {
  return detail::lists(rule.apiGroups, target.group) &&
         detail::lists(rule.apiVersions, target.version) && selects_some_version(rule, target);
}

}  // namespace shoal::webhook
