#include "node/operations/backup/volume_rules/signed_url.hpp"

#include <fmt/format.h>
#include <openssl/hmac.h>

#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {
namespace {

std::string url_encoded(std::string_view text) {
  std::string encoded;
  for (const unsigned char c : text) {
    const bool plain = std::isalnum(c) || c == '-' || c == '.' || c == '_' || c == '~';
    encoded += plain ? std::string(1, c) : fmt::format("%{:02X}", c);
  }
  return encoded;
}

// Clients omit the default port from the header.
std::string_view host_header(std::string_view endpoint) {
  const std::string_view port = endpoint.starts_with("https:") ? ":443" : ":80";
  if (endpoint.ends_with(port)) endpoint.remove_suffix(port.size());
  return endpoint.substr(endpoint.find("//") + 2);
}

// A pure module cannot link the one in actors/net/tls.
std::string hmac_sha256(std::string_view key, std::string_view text) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), int(key.size()),
       reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest, &size);
  return {digest, digest + size};
}

}  // namespace

std::string signed_url(const Bucket& bucket, const std::string& method, const std::string& path,
                       UrlQuery query, int64_t now_s, int64_t valid_s) {
  std::string time = api::Time::from_unix_s(now_s).to_string();
  std::erase_if(time, [](char c) { return c == '-' || c == ':'; });
  const std::string scope = time.substr(0, 8) + "/" + bucket.region + "/s3/aws4_request";
  query.insert({{"X-Amz-Algorithm", "AWS4-HMAC-SHA256"},
                {"X-Amz-Credential", bucket.access_key_id + "/" + scope},
                {"X-Amz-Date", time},
                {"X-Amz-Expires", std::to_string(valid_s)},
                {"X-Amz-SignedHeaders", "host"}});
  std::string parameters;
  for (const auto& [name, value] : query)
    parameters += (parameters.empty() ? "" : "&") + name + "=" + url_encoded(value);
  const std::string request = fmt::format("{}\n{}\n{}\nhost:{}\n\nhost\nUNSIGNED-PAYLOAD", method,
                                          path, parameters, host_header(bucket.endpoint));
  std::string key = "AWS4" + bucket.secret_access_key;
  for (const auto part : split_at(scope, '/')) key = hmac_sha256(key, part);
  const auto summary =
      fmt::format("AWS4-HMAC-SHA256\n{}\n{}\n{}", time, scope, sha256_hex(request));
  return fmt::format("{}{}?{}&X-Amz-Signature={}", bucket.endpoint, path, parameters,
                     to_hex(hmac_sha256(key, summary)));
}

}  // namespace shoal::backup
