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
std::string_view host_header(std::string_view endpoint) {
  const std::string_view port = endpoint.starts_with("https:") ? ":443" : ":80";
  if (endpoint.ends_with(port)) endpoint.remove_suffix(port.size());
  return endpoint.substr(endpoint.find("//") + 2);
}

// Returns the time and the scope of the credential.
std::pair<std::string, std::string> signing_scope(const Bucket& bucket, int64_t now_s) {
  std::string time = api::Time::from_unix_s(now_s).to_string();
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  return {time, time.substr(0, 8) + "/" + bucket.region + "/s3/aws4_request"};
}

std::string signature_of(const std::string& request, const Bucket& bucket, int64_t now_s) {
  const auto [time, scope] = signing_scope(bucket, now_s);
  std::string key = "AWS4" + bucket.secret_access_key;
  for (const auto part : split_at(scope, '/')) key = hmac_sha256(key, part);
  return to_hex(hmac_sha256(
      key, fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, sha256_hex(request))));
}

}  // namespace

std::string signed_url(const Bucket& bucket, const std::string& method, const std::string& path,
                       UrlQuery query, int64_t now_s, int64_t valid_s) {
  const auto [time, scope] = signing_scope(bucket, now_s);
  query.insert({{"X-Amz-Algorithm", "AWS4-HMAC-SHA256"},
                {"X-Amz-Credential", bucket.access_key_id + "/" + scope},
                {"X-Amz-Date", time},
                {"X-Amz-Expires", std::to_string(valid_s)},
                {"X-Amz-SignedHeaders", "host"}});
  std::string parameters;
  for (const auto& [name, value] : query)
    parameters += (parameters.empty() ? "" : "&") + name + "=" + percent_encode(value);
  const std::string request = fmt::format("{}\n{}\n{}\nhost:{}\n\nhost\nUNSIGNED-PAYLOAD", method,
                                          path, parameters, host_header(bucket.endpoint));
  return fmt::format("{}{}?{}&X-Amz-Signature={}", bucket.endpoint, path, parameters,
                     signature_of(request, bucket, now_s));
}

std::vector<std::string> signed_headers(const Bucket& bucket, const std::string& method,
                                        const std::string& target, const std::string& body_sha256,
                                        int64_t now_s) {
  constexpr std::string_view names = "host;x-amz-content-sha256;x-amz-date";
  const auto [time, scope] = signing_scope(bucket, now_s);
  const auto parts = split_at(target, '?');
  std::vector<std::string> lines{fmt::format("host:{}", host_header(bucket.endpoint)),
                                 "x-amz-content-sha256:" + body_sha256, "x-amz-date:" + time};
  const std::string request =
      fmt::format("{}\n{}\n{}\n{}\n\n{}\n{}", method, parts.front(),
                  parts.size() > 1 ? parts.back() : "", fmt::join(lines, "\n"), names, body_sha256);
  lines.push_back(fmt::format(
      "authorization: AWS4-HMAC-SHA256 Credential={}/{}, SignedHeaders={}, Signature={}",
      bucket.access_key_id, scope, names, signature_of(request, bucket, now_s)));
  return lines;
}

}  // namespace shoal::backup
