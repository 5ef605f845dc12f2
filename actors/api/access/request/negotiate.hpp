#pragma once
// Content negotiation: determines the format of the request body and of the response. Pure.

#include <string_view>

#include "schema/base/result.hpp"

namespace shoal::api {

enum class Media { json, yaml, protobuf };

// How the objects of a response are presented.
enum class As { object, table, partial_metadata };

// The versions in which tables and partial metadata are served.
inline constexpr std::string_view meta_v1 = "meta.k8s.io/v1", meta_v1beta1 = "meta.k8s.io/v1beta1";

struct ResponseFormat {
  Media media = Media::json;
  As as = As::object;
  std::string_view version = meta_v1;  // of the table or the partial metadata
};

// The formats in which a kind can be served.
struct SupportedFormats {
  bool protobuf = true;  // custom resources do not have it; only their metadata does
  bool table = true;     // objects that are never stored, such as reviews, do not have it
  bool list = false;     // the path is that of a list, which can also be watched
};

// Parses the Accept header. Empty means JSON. The first supported type is used; q-values are
// ignored, as in Kubernetes. Returns NotAcceptable if no type is supported.
Result<ResponseFormat> negotiate_accept(std::string_view accept, bool watch,
                                        SupportedFormats forms = {});

// Parses the Content-Type of a request body. Empty means JSON. Returns UnsupportedMediaType for
// unsupported types.
Result<Media> body_media(std::string_view content_type, bool has_protobuf = true);

enum class PatchType { json, merge, strategic, apply };
// Custom resources have no strategic merge patch.
Result<PatchType> patch_type(std::string_view content_type, bool has_strategic = true);

std::string_view content_type(const ResponseFormat& response_format, bool watch);

}  // namespace shoal::api
