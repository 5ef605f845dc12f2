#include "actors/cluster/backup/rules/signature.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "schema/base/escaping.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {
namespace {

// Clients omit the default port from the header.
std::string host_header(std::string_view endpoint) {
  const std::string_view port = endpoint.starts_with("https:") ? ":443" : ":80";
  if (endpoint.ends_with(port)) endpoint.remove_suffix(port.size());
  return fmt::format("host:{}", endpoint.substr(endpoint.find("//") + 2));
}

constexpr std::string_view signing_algorithm = "AWS4-HMAC-SHA256";

// The parts of a request that its signature covers.
struct CanonicalRequest {
  std::string_view method, path;
  std::string_view query;            // sorted and encoded
  std::vector<std::string> headers;  // "name:value", sorted
  std::string_view header_names;     // separated by ';'
  std::string_view body_sha256;
};

// Returns a time such as 20130524T000000Z.
std::string signing_time(int64_t now_s) {
  std::string time = api::Time::from_unix_s(now_s).to_string();
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  return time;
}

std::string credential_scope(const Bucket& bucket, const std::string& time) {
  return time.substr(0, time.find('T')) + "/" + bucket.region + "/s3/aws4_request";
}

std::string signature_of(const CanonicalRequest& request, const Bucket& bucket,
                         const std::string& time) {
  const std::string scope = credential_scope(bucket, time);
  std::string key = "AWS4" + bucket.secret_access_key;
  for (const auto part : split_at(scope, '/')) key = hmac_sha256(key, part);

  const std::string text =
      fmt::format("{}\n{}\n{}\n{}\n\n{}\n{}", request.method, request.path, request.query,
                  fmt::join(request.headers, "\n"), request.header_names, request.body_sha256);
  return to_hex(hmac_sha256(
      key, fmt::format("{}\n{}\n{}\n{}", signing_algorithm, time, scope, sha256_hex(text))));
}

}  // namespace

std::string signed_url(const Bucket& bucket, const std::string& method, const std::string& path,
                       UrlQuery query, int64_t now_s, int64_t valid_s) {
  const std::string time = signing_time(now_s);
  query.insert({{"X-Amz-Algorithm", std::string(signing_algorithm)},
                {"X-Amz-Credential", bucket.access_key_id + "/" + credential_scope(bucket, time)},
                {"X-Amz-Date", time},
                {"X-Amz-Expires", std::to_string(valid_s)},
                {"X-Amz-SignedHeaders", "host"}});
  std::string parameters;
  for (const auto& [name, value] : query)
    parameters += (parameters.empty() ? "" : "&") + name + "=" + percent_encode(value);

  const CanonicalRequest request{
      method, path, parameters, {host_header(bucket.endpoint)}, "host", "UNSIGNED-PAYLOAD"};
  return fmt::format("{}{}?{}&X-Amz-Signature={}", bucket.endpoint, path, parameters,
                     signature_of(request, bucket, time));
}

std::vector<std::string> signed_headers(const Bucket& bucket, const std::string& method,
                                        const std::string& target, const std::string& body_sha256,
                                        int64_t now_s) {
  const std::string time = signing_time(now_s);
  const auto parts = split_at(target, '?');
  std::vector<std::string> lines{host_header(bucket.endpoint),
                                 "x-amz-content-sha256:" + body_sha256, "x-amz-date:" + time};

  const CanonicalRequest request{method,
                                 parts.front(),
                                 parts.size() > 1 ? parts.back() : "",
                                 lines,
                                 "host;x-amz-content-sha256;x-amz-date",
                                 body_sha256};
  lines.push_back(fmt::format("authorization: {} Credential={}/{}, SignedHeaders={}, Signature={}",
                              signing_algorithm, bucket.access_key_id,
                              credential_scope(bucket, time), request.header_names,
                              signature_of(request, bucket, time)));
  return lines;
}

}  // namespace shoal::backup
