#pragma once
// Creates the OpenAPI schema of a custom kind. `kubectl explain` and validating clients read it.
// Pure.

#include <string>
#include <string_view>

#include "schema/base/json/value.hpp"

namespace shoal::custom {

struct KindName {
  std::string_view group, version, kind;
};

// Returns the entry for components.schemas of an OpenAPI v3 document: the version's openAPIV3Schema
// with apiVersion, kind and a reference to ObjectMeta, also in embedded resources.
json::Value openapi_schema(json::Value schema, const KindName& kind);

// Returns the name of that entry, for example com.example.stable.v1.CronTab.
std::string openapi_name(const KindName& kind);

}  // namespace shoal::custom
