#pragma once
// Renders the features that only annotations of an Ingress have. Pure.

#include "actors/routing/route.hpp"

namespace shoal::haproxy {

struct AccessConfig {
  // The first lines of the rule's backends, each indented by two spaces. They may use the variables
  // txn.host and txn.path (decoded). Several backends can have the same lines.
  std::string rules;
  // Whole sections, such as stick tables. Equal texts are written once.
  std::vector<std::string> sections;
};

// `users` are those of Access::basic_auth. If it is set but has no users, the rule refuses all
// requests.
AccessConfig render_access(const routing::Access& access, const std::vector<routing::User>& users);

// For UrlChange::with_groups: returns lines that store the new path, encoded and without the query
// of the request, in the variable txn.new_path.
std::string render_groups(const routing::UrlChange& change, const routing::Match& match);

// The Lua code that these lines call. Each thread of HAProxy loads it.
std::string_view access_lua();

}  // namespace shoal::haproxy
