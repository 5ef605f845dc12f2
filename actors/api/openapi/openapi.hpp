#pragma once
// OpenApi holds the documents below /openapi. It computes those of built-in kinds once, and those
// of custom resources from their definitions when a client requests them. kubectl uses the
// documents for `explain`, for merging, and to find out whether the server validates fields.
// Immutable and thread safe.

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/kinds/custom/custom_kind.hpp"
#include "schema/kinds/kind_table.hpp"

namespace shoal::api {

struct OpenApiAnswer {
  int status = 200;               // 200; 301 to the current hash; 304; 404 without a body; 406
  std::string_view content_type;  // empty: none
  std::string body;
  std::string etag;      // in quotes; empty: none
  std::string location;  // for status 301
};

// The kinds at the revision of a request.
struct CustomKinds {
  const KindTable& kinds;
  // Returns the openAPIV3Schema of this version as JSON.
  std::function<json::Value(const custom::CustomKind&)> schema_of;
};

class OpenApi {
 public:
  explicit OpenApi(std::span<const schema::Kind> kinds);

  // `path` is the request's path. `hash` is the query parameter, `accept` the Accept header and
  // `if_none_match` the header of that name. Returns nothing if the path is not below /openapi.
  std::optional<OpenApiAnswer> answer(std::string_view path, std::string_view hash,
                                      std::string_view accept, std::string_view if_none_match,
                                      const CustomKinds& custom) const;

 private:
  struct Document {
    std::string path;  // api/v1, apis/apps/v1
    std::string hash;
    std::string text;
  };
  void add(const std::string& path, std::string text);
  std::string index(const KindTable& kinds) const;

  std::vector<Document> documents_;
  std::string hash_;  // of all documents
};

// Returns the documents of all built-in kinds.
const OpenApi& served_openapi();

}  // namespace shoal::api
