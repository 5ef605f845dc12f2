#pragma once
// Signs requests of S3 (Signature Version 4). libcurl cannot presign URLs, and its older versions,
// such as 7.81, sign neither an upload nor the header x-amz-content-sha256. Pure.

#include <map>

#include "actors/cluster/backup/rules/settings.hpp"

namespace shoal::backup {

using UrlQuery = std::map<std::string, std::string>;  // the values are not encoded

// `path` must need no encoding. The URL contains the id of the access key, but not its secret.
std::string signed_url(const Bucket& bucket, const std::string& method, const std::string& path,
                       UrlQuery query, int64_t now_s, int64_t valid_s = 900);

// Returns the header lines that authorize a request. `target` is the path with the query, which
// must be sorted and encoded.
std::vector<std::string> signed_headers(const Bucket& bucket, const std::string& method,
                                        const std::string& target, const std::string& body_sha256,
                                        int64_t now_s);

}  // namespace shoal::backup
