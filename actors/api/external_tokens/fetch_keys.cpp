#include "actors/api/external_tokens/oidc_provider.hpp"
#include "actors/api/writes/webhook/destination.hpp"
#include "actors/net/http/client/client.hpp"
#include "schema/base/json/parse.hpp"

namespace shoal::api {
namespace {

constexpr shoal::Duration fetch_timeout = std::chrono::seconds(5);
constexpr size_t document_bytes_max = 1u << 20;

Result<std::string> get(const std::string& url, const std::string& ca_pem) {
  SHOAL_ASSIGN(const auto to, webhook::destination_of_url(url));
  http::ClientOptions options;
  options.host = to.host;
  options.port = to.port;
  options.server_name = to.server_name;
  options.ca_pem = ca_pem;
  options.connect_timeout = fetch_timeout;
  http::Client client(std::move(options));
  http::ClientRequest request;
  request.target = to.path;
  request.headers = {{"host", to.authority}, {"accept", "application/json"}};
  request.timeout = fetch_timeout;
  request.response_max = document_bytes_max;
  SHOAL_ASSIGN(const http::Response response, client.send(std::move(request)));
  if (response.status == 200) return std::string(response.body.view());
  return Status(Code::unavailable, "status " + std::to_string(response.status));
}

Status failed(const std::string& url, const Status& why) {
  return {why.code(), "Get \"" + url + "\": " + why.message()};
}

Result<std::string> url_of_keys(const JwtAuthenticator& settings, const std::string& document) {
  SHOAL_ASSIGN(const json::Value read, json::parse(document));
  const json::Value* issuer = read.find("issuer");
  const json::Value* keys = read.find("jwks_uri");
  if (!issuer || issuer->text_or_empty() != settings.issuer)
    return Status(Code::invalid,
                  "issuer did not match the issuer returned by provider, expected \"" +
                      settings.issuer + "\" got \"" +
                      std::string(issuer ? issuer->text_or_empty() : "") + "\"");
  if (!keys || keys->text_or_empty().empty())
    return Status(Code::invalid, "the document has no jwks_uri");
  return keys->text();
}

}  // namespace

Result<OidcProvider::Keys> fetch_keys(const JwtAuthenticator& settings) {
  const auto document = get(settings.discovery_url, settings.ca_pem);
  if (!document.ok()) return failed(settings.discovery_url, document.status());
  const auto url = url_of_keys(settings, *document);
  if (!url.ok()) return failed(settings.discovery_url, url.status());
  const auto keys = get(*url, settings.ca_pem);
  if (!keys.ok()) return failed(*url, keys.status());
  auto read = tls::read_key_set(*keys);
  if (!read.ok()) return failed(*url, read.status());
  return read;
}

}  // namespace shoal::api
