#pragma once
// Target describes what a request's method and path ask for, like RequestInfo in Kubernetes. Pure.
// It does not say whether the resource exists or whether the user may access it.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace shoal::api {

enum class Verb { get, list, watch, create, update, patch, remove, remove_collection, other };

// The name of a verb in Kubernetes, as used for authorization and auditing (delete,
// deletecollection, …).
std::string_view verb_name(Verb verb);

using Query = std::vector<std::pair<std::string, std::string>>;  // decoded, in order

// Returns the first value of a query parameter, or an empty string.
std::string_view query_value(const Query& query, std::string_view name);
bool query_has(const Query& query, std::string_view name);
// Parses a boolean query parameter as Kubernetes does.
inline bool is_true(std::string_view value) {
  return value == "true" || value == "1";
}

struct Target {
  bool resource = false;  // the path names a resource, below /api/VERSION or /apis/GROUP/VERSION
  Verb verb = Verb::other;
  std::string path;   // as sent, without the query
  std::string group;  // empty: core
  std::string version;
  std::string namespace_;  // empty: cluster scope or all namespaces
  std::string plural;      // pods
  std::string name;        // empty: the collection
  std::string subresource;
  std::string rest;  // what follows the subresource (proxy paths)

  // "plural.group", or "plural" for the core group. Messages name a resource like this.
  std::string qualified() const;
};

// Whether the path is the one at which the program of a Controller connects.
inline bool is_controller_session(const Target& target) {
  return target.subresource == "session" && target.plural == "controllers" &&
         target.group == "shoal.dev" && target.version == "v1alpha1" && target.namespace_.empty() &&
         target.rest.empty();
}

// `method` is GET, POST, PUT, PATCH, DELETE or HEAD; other methods give Verb::other. For paths that
// are not below /api or /apis, only `path` and `verb` are set.
Target parse_target(std::string_view method, std::string_view path, const Query& query);

}  // namespace shoal::api
