#pragma once
// Presigned URLs of S3 (Signature Version 4). libcurl signs only requests that it sends. Pure.

#include <map>

#include "actors/cluster/backup/rules/settings.hpp"

namespace shoal::backup {

using UrlQuery = std::map<std::string, std::string>;  // the values are not encoded

// `path` must need no encoding. The URL contains the id of the access key, but not its secret.
std::string signed_url(const Bucket& bucket, const std::string& method, const std::string& path,
                       UrlQuery query, int64_t now_s, int64_t valid_s = 900);

}  // namespace shoal::backup
