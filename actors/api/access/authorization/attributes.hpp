#pragma once
// Attributes describe what a user wants to do, in the terms of Kubernetes' authorization. Plain
// values.

#include <string>
#include <string_view>

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/request/target.hpp"
#include "schema/base/status.hpp"

namespace shoal::api {

struct Attributes {
  // get, list, create, bind, impersonate or any other verb. For a path, the HTTP method in lower
  // case.
  std::string verb;
  std::string group;        // empty: core
  std::string version;      // authorizers ignore it
  std::string resource;     // plural; empty: the request is for `path`
  std::string subresource;  // log
  std::string namespace_;   // empty: cluster scope, or all namespaces
  std::string name;         // empty: all objects
  std::string path;         // of a request that is not for a resource
  // Selectors of a list, watch or deletecollection, as sent.
  std::string field_selector = {}, label_selector = {};

  bool is_resource() const { return !resource.empty(); }
};

// Returns the attributes of a request. If the field selector of a list requires one name, the
// attributes have this name.
Attributes attributes_of(std::string_view method, const Target& target, const Query& query);

// Returns Forbidden with the message of Kubernetes. `reason` may be empty.
Status refusal(const Caller& caller, const Attributes& attributes, std::string_view reason);

}  // namespace shoal::api
