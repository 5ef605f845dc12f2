#include "tools/operations/ui/site.hpp"

#include "actors/net/tls/token.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/operations/ui/assets.hpp"

namespace shoal::ui {
namespace {

constexpr const char* content_policy =
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
    "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; "
    "require-trusted-types-for 'script'";

http::Response guarded_response(int status, std::string_view type, std::string_view body) {
  http::Response response;
  response.status = status;
  response.headers = {{"content-type", std::string(type)},
                      {"content-security-policy", content_policy},
                      {"x-content-type-options", "nosniff"},
                      {"cross-origin-opener-policy", "same-origin"},
                      {"cross-origin-resource-policy", "same-origin"},
                      {"referrer-policy", "same-origin"},
                      {"cache-control", "no-store"}};
  response.body = Bytes::copy(body);
  return response;
}

http::Response json_response(const Result<json::Value>& result) {
  if (result.ok()) return guarded_response(200, "application/json", json::print(*result));
  return guarded_response(code_mapping(result.status().code()).http, "application/json",
                          json::print(json::Members{{"message", result.status().message()}}));
}

// Another site can point its own name at 127.0.0.1, and is then the browser's "same origin". Any
// port is accepted, because the user may forward it with ssh.
bool names_loopback(std::string_view authority) {
  const size_t colon = std::min(authority.rfind(':'), authority.size());
  const auto host = authority.substr(0, colon);
  return (host == "127.0.0.1" || host == "localhost") &&
         authority.find_first_not_of("0123456789", colon + 1) == authority.npos;
}

bool comes_from_other_site(const http::Request& request) {
  const auto& headers = request.headers;
  return (headers.has("origin") && headers.find("origin") != "http://" + request.authority) ||
         (headers.has("sec-fetch-site") && headers.find("sec-fetch-site") != "same-origin");
}

Result<Asset> asset_for(const http::Request& request) {
  const auto asset = find_asset(request.path == "/" ? "index.html" : request.path.substr(1));
  if (!asset || request.path.ends_with(".html")) return Status(Code::not_found, "no such page");
  if (request.method != "GET") return Status(Code::method_not_allowed, "a page can only be read");
  return *asset;
}

Result<json::Value> answer_of(const Route& route, const http::Query& query) {
  try {
    return route.answer(query);
  } catch (const std::exception& error) {
    return Status(Code::internal, route.path + " failed: " + error.what());
  }
}

}  // namespace

void Site::handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) {
  const auto serve = [&]() -> Status {
    if (!names_loopback(request.authority))
      return {Code::forbidden, "open this page as 127.0.0.1 or localhost"};
    if (request.path.starts_with("/api/")) {
      SHOAL_ASSIGN(const auto* route, admit(request));
      return start(*route, std::move(request.query), exchange);
    }
    SHOAL_ASSIGN(const auto asset, asset_for(request));
    exchange->respond(guarded_response(200, asset.content_type, asset.text));
    return {};
  };
  if (const Status status = serve(); !status.ok()) exchange->respond(json_response(status));
}

Result<const Route*> Site::admit(const http::Request& request) const {
  if (comes_from_other_site(request))
    return Status(Code::forbidden, "requests of other sites are refused");
  if (!tls::constant_time_equal(request.headers.find("authorization"), "Bearer " + token_))
    return Status(Code::unauthorized, "open the link that `shoal ui` has printed");
  for (const auto& route : routes_)
    if (route.path == request.path && route.method == request.method) return &route;
  return Status(Code::not_found, "no such route");
}

Status Site::start(const Route& route, http::Query query,
                   std::shared_ptr<http::Exchange> exchange) {
  const Lock lock(mutex_);
  running_.remove_if([](const std::future<void>& each) {
    return each.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
  });
  if (running_.size() >= running_routes_max)
    return {Code::too_many_requests, "too many requests wait for the cluster; close some tabs"};
  running_.push_back(std::async(std::launch::async, [&route, query = std::move(query), exchange] {
    exchange->respond(json_response(answer_of(route, query)));
  }));
  return {};
}

}  // namespace shoal::ui
