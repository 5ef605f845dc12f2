#pragma once
// The document /openapi/v2: a fixed part for the built-in kinds, and one for each version of a
// custom group. Immutable and thread safe. Pure.

#include <set>
#include <string>
#include <vector>

#include "actors/api/openapi/swagger.hpp"

namespace shoal::api {

class SwaggerDocument {
 public:
  // `document` describes the built-in kinds in OpenAPI 3.
  SwaggerDocument(json::Value document, std::string_view version);

  // Both functions add the parts of custom kinds.
  std::string text(const std::vector<SwaggerPart>& custom) const;
  std::string message(const std::vector<SwaggerPart>& custom) const;  // in protobuf

  // Removes the types that the fixed part contains.
  void drop_known(SwaggerPart& part) const;

 private:
  std::string head_;                 // the members before "paths"
  std::string paths_, definitions_;  // the members of these objects
  std::string message_;
  std::set<std::string, std::less<>> names_;  // of the types
};

}  // namespace shoal::api
