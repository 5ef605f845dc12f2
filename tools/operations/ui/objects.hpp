#pragma once
// Reads the kinds of a cluster, its objects, and their owners and dependents, for the pages.
//
// The results hold only names, owners and the columns that kubectl prints, never the content or the
// annotations of an object. Every read accepts the state of the node that answers, so it needs no
// quorum. Errors are those of `Get`, and bad_request for a name that cannot be part of a path.

#include <functional>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

namespace shoal::ui {

constexpr size_t listed_objects_max = 5000;  // of one kind
constexpr size_t dependents_max = 300;
constexpr size_t generations_max = 8;  // of owners, and of dependents

// Sends a GET to the API and returns the body. An empty `accept` means JSON.
using Get =
    std::function<Result<std::string>(const std::string& target, const std::string& accept)>;

// A kind whose objects are stored.
struct Resource {
  std::string id;  // as for kubectl: "pods", "deployments.apps"
  std::string api_version;
  std::string kind;
  std::string plural;
  bool namespaced = false;
  std::vector<std::string> short_names = {};
};

// Leaves out Events, and groups that do not answer.
Result<std::vector<Resource>> discover_resources(const Get& get);

// Returns {"items": [OBJECT, ...], "truncated": BOOL}. An empty namespace means all. An OBJECT has
// resource, kind, namespace, name, uid, deleting, owners, and columns as pairs of name and value.
Result<json::Value> list_objects(const Get& get, const Resource& resource,
                                 const std::string& namespace_);

// Returns {"object": OBJECT, "owners": [...], "dependents": [...], "truncated": BOOL,
// "unread": [ID, ...]}. Each entry of owners and of dependents is an OBJECT with the "depth" of 1
// or more, in the order of a tree. An owner that cannot be read has a "problem".
Result<json::Value> relatives_of(const Get& get, const std::vector<Resource>& resources,
                                 const Resource& resource, const std::string& namespace_,
                                 const std::string& name);

// Returns bad_request unless `name` can be one segment of a path.
Status check_segment(const std::string& name);

}  // namespace shoal::ui
