#pragma once
// OpenAPI 3 documents of the paths that tell clients what the server has: the groups, their
// versions, the version of the server, and the keys of its tokens. Pure.

#include <string>
#include <vector>

#include "schema/base/json/writer.hpp"

namespace shoal::api {

struct DiscoveryDocument {
  std::string path;    // such as apis/apps
  std::string answer;  // OpenAPI name of the type that a GET returns; empty: text
};

// One document for each group, and one for each of the other paths.
std::vector<DiscoveryDocument> discovery_documents(const std::vector<std::string>& groups);

// Writes the members "paths" and "components" of an open document.
void write_discovery(const DiscoveryDocument& document, json::Writer& out);

}  // namespace shoal::api
