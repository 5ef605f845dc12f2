#pragma once
// Adds the API versions of extensions to the discovery documents of this server. Pure.

#include <memory>
#include <string>
#include <vector>

#include "schema/base/json/value.hpp"

namespace shoal::aggregator {

// A server's report about one API version.
struct Discovered {
  json::Array resources;     // in the form of apidiscovery.k8s.io/v2
  bool has_openapi = false;  // it serves /openapi/v3/apis/GROUP/VERSION
};

struct ExtensionVersion {
  std::string group, version;
  int32_t group_priority = 0, version_priority = 0;  // higher ones come first
  std::shared_ptr<const Discovered> discovered;      // null: the server does not answer
};

// Converts an APIResourceList. Accepts any value, and omits what has a wrong type, so that one
// server cannot make the discovery of the whole cluster unreadable.
json::Array convert_resources(const json::Value& list, const std::string& group,
                              const std::string& version);

// Appends the versions to `document`, which is an APIGroup, an APIGroupList, an
// APIGroupDiscoveryList or the index of OpenAPI v3, as this server has written it.
void add_versions(std::vector<ExtensionVersion> versions, json::Value& document);

}  // namespace shoal::aggregator
