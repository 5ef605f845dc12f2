#pragma once
// Derives documents of OpenAPI 2 (Swagger) from those of OpenAPI 3. Older clients read them. Pure.

#include "schema/base/json/value.hpp"

namespace shoal::api {

// Members of a document: what can be requested, and the types.
struct SwaggerPart {
  json::Value paths = json::Value::object();
  json::Value definitions = json::Value::object();
};

// `document` is of OpenAPI 3. What version 2 cannot express is left out, so that its types allow
// more. As in Kubernetes, an object that keeps unknown fields has no properties: older versions of
// kubectl would refuse all others.
SwaggerPart swagger_part(json::Value document);

}  // namespace shoal::api
